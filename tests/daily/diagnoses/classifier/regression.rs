//! Multinomial logistic regression (Hastie et al., "The Elements of Statistical Learning", 4.4). It
//! predicts the cause from a report's signs, ideas and words.

#![expect(
    clippy::indexing_slicing,
    reason = "all places come from the same lists, and a wrong one must stop the learning"
)]

use std::collections::{BTreeMap, BTreeSet};

use etcd_triage::heuristics::FeatureId;

/// The strength of L2 regularization. A lower value fits the training reports better and unseen
/// ones worse.
const L2_PENALTY: f64 = 1e-4;

/// The total weight of a report's other accepted codes, relative to its primary code.
const ACCEPTED_CODES_WEIGHT: f64 = 0.3;

/// The factor applied to the current table's weights, which training starts from.
const CURRENT_TABLE_WEIGHT: f64 = 0.85;

/// The factor applied to all weights after training, so that a probability of 70 % is right seven
/// times in ten.
const CALIBRATION_FACTOR: f64 = 1.2;

/// Weights below this magnitude have almost no effect and are set to zero.
const MIN_WEIGHT: f64 = 1.0;

/// The number of training iterations. More change nothing.
const ROUNDS: usize = 300;

/// A report whose cause is known.
pub(crate) struct Report {
    pub(crate) features: BTreeSet<FeatureId>,
    pub(crate) cause: String,
    pub(crate) accepted: Vec<String>,
    /// The report's weight in training.
    pub(crate) weight: f64,
}

/// A report's feature indices and values, normalized to unit length.
type Values = Vec<(usize, f64)>;

/// A training example.
struct Example {
    values: Values,
    /// The score of each cause according to the current table.
    prior_scores: Vec<f64>,
    /// The indices of the correct causes, with their weights.
    labels: Vec<(usize, f64)>,
}

/// The current table: each feature's rarity and weights by cause, and each cause's bias.
#[derive(Default)]
pub(crate) struct CurrentTable {
    pub(crate) rows: BTreeMap<String, (f64, BTreeMap<String, f64>)>,
    pub(crate) biases: BTreeMap<String, f64>,
}

/// The trained model: each feature's rarity and weights by cause, and each cause's bias.
pub(crate) struct Model {
    pub(crate) causes: Vec<String>,
    pub(crate) rarity: Vec<f64>,
    pub(crate) weights: Vec<Vec<f64>>,
    pub(crate) biases: Vec<f64>,
}

impl Model {
    pub(crate) fn train(reports: &[&Report], names: &[String], present: &CurrentTable) -> Self {
        let mut seen = vec![0.0; names.len()];
        reports
            .iter()
            .flat_map(|report| &report.features)
            .for_each(|at| seen[usize::from(*at)] += 1.0);
        let all = reports.len() as f64;
        let known = |name: &str| present.rows.get(name);
        let rarity = names.iter().zip(&seen).map(|(name, seen)| {
            known(name).map_or(((1.0 + all) / (1.0 + seen)).ln() + 1.0, |row| row.0)
        });
        let rarity: Vec<f64> = rarity.collect();
        let causes = reports.iter().map(|report| &report.cause).chain(present.biases.keys());
        let causes: Vec<String> = causes.cloned().collect::<BTreeSet<_>>().into_iter().collect();
        let place = |code: &String| causes.iter().position(|cause| cause == code);
        let before = |name: &str, cause: &String| {
            known(name).and_then(|row| row.1.get(cause)).copied().unwrap_or_default()
        };
        let common: Vec<f64> = causes
            .iter()
            .map(|cause| {
                CURRENT_TABLE_WEIGHT * present.biases.get(cause).copied().unwrap_or_default()
            })
            .collect();
        // The stored weights are already multiplied by the rarity.
        let row = |name: &String, rarity: f64| {
            causes.iter().map(|cause| CURRENT_TABLE_WEIGHT * before(name, cause) / rarity).collect()
        };
        let rows: Vec<Vec<f64>> =
            names.iter().zip(&rarity).map(|(name, rarity)| row(name, *rarity)).collect();
        let whole: f64 = reports.iter().map(|report| report.weight).sum();
        let example = |report: &&Report| {
            let values = normalized_values(&report.features, &rarity);
            let mut known = common.clone();
            for (at, value) in &values {
                known
                    .iter_mut()
                    .zip(&rows[*at])
                    .for_each(|(known, weight)| *known += value * weight);
            }
            let accepted: Vec<usize> = report.accepted.iter().filter_map(place).collect();
            let share = if accepted.is_empty() {
                0.0
            } else {
                ACCEPTED_CODES_WEIGHT / accepted.len() as f64
            };
            let truths = place(&report.cause)
                .map(|at| (at, 1.0))
                .into_iter()
                .chain(accepted.iter().map(|at| (*at, share)));
            let truths: Vec<(usize, f64)> = truths.collect();
            let all: f64 = truths.iter().map(|(_, weight)| weight).sum();
            let weight = report.weight / whole / all;
            Example {
                values,
                prior_scores: known,
                labels: truths.into_iter().map(|(at, share)| (at, share * weight)).collect(),
            }
        };
        let examples: Vec<Example> = reports.iter().map(example).collect();
        let mut out = Self {
            weights: vec![vec![0.0; causes.len()]; names.len()],
            biases: vec![0.0; causes.len()],
            causes,
            rarity,
        };
        out.descend(&examples);
        for ((weights, known), rarity) in out.weights.iter_mut().zip(&rows).zip(&out.rarity) {
            for (weight, known) in weights.iter_mut().zip(known) {
                *weight = CALIBRATION_FACTOR * (*weight + known) * rarity;
                *weight = if weight.abs() < MIN_WEIGHT { 0.0 } else { *weight };
            }
        }
        out.biases
            .iter_mut()
            .zip(&common)
            .for_each(|(weight, known)| *weight = CALIBRATION_FACTOR * (*weight + known));
        out
    }

    /// Runs gradient descent with momentum. When the loss rises, resets the momentum and reduces
    /// the step.
    fn descend(&mut self, examples: &[Example]) {
        let mut step = 8.0;
        let (mut velocity, mut before) =
            (vec![vec![0.0; self.causes.len()]; self.weights.len() + 1], f64::MAX);
        let mut momentum = 0.0;
        for _ in 0..ROUNDS {
            let (error, slope) = self.loss_and_gradient(examples);
            if error > before {
                (momentum, step) = (0.0, step * 0.7);
            }
            before = error;
            let rows = self.weights.iter_mut().chain([&mut self.biases]);
            for ((row, slopes), swings) in rows.zip(&slope).zip(&mut velocity) {
                for ((weight, slope), velocity) in row.iter_mut().zip(slopes).zip(swings) {
                    *velocity = momentum * *velocity - step * slope;
                    *weight += *velocity;
                }
            }
            momentum = (momentum + 0.1_f64).min(0.95);
        }
    }

    /// Returns the loss and its gradient. The last row of the gradient is for the biases.
    fn loss_and_gradient(&self, examples: &[Example]) -> (f64, Vec<Vec<f64>>) {
        let mut slope: Vec<Vec<f64>> = self
            .weights
            .iter()
            .map(|row| row.iter().map(|weight| weight * L2_PENALTY).collect())
            .collect();
        slope.push(vec![0.0; self.causes.len()]);
        let mut error = self.weights.iter().flatten().map(|weight| weight * weight).sum::<f64>()
            * L2_PENALTY
            / 2.0;
        for Example { values, prior_scores: known, labels: truths } in examples {
            let chances = softmax(self.scores(values, known));
            let whole: f64 = truths.iter().map(|(_, weight)| weight).sum();
            let mut residuals: Vec<f64> = chances.iter().map(|chance| chance * whole).collect();
            for (at, weight) in truths {
                error -= weight * chances[*at].max(1e-12).ln();
                residuals[*at] -= weight;
            }
            for (at, value) in values {
                slope[*at]
                    .iter_mut()
                    .zip(&residuals)
                    .for_each(|(slope, off)| *slope += value * off);
            }
            let last = self.weights.len();
            slope[last].iter_mut().zip(&residuals).for_each(|(slope, off)| *slope += off);
        }
        (error, slope)
    }

    fn scores(&self, values: &Values, known: &[f64]) -> Vec<f64> {
        let mut sums: Vec<f64> =
            self.biases.iter().zip(known).map(|(common, known)| common + known).collect();
        for (at, value) in values {
            sums.iter_mut()
                .zip(&self.weights[*at])
                .for_each(|(sum, weight)| *sum += value * weight);
        }
        sums
    }
}

fn normalized_values(features: &BTreeSet<FeatureId>, rarity: &[f64]) -> Values {
    let length = features
        .iter()
        .map(|at| rarity[usize::from(*at)].powi(2))
        .sum::<f64>()
        .sqrt()
        .max(f64::MIN_POSITIVE);
    features.iter().map(|at| (usize::from(*at), rarity[usize::from(*at)] / length)).collect()
}

fn softmax(sums: Vec<f64>) -> Vec<f64> {
    let max = sums.iter().copied().fold(f64::MIN, f64::max);
    let powers: Vec<f64> = sums.into_iter().map(|sum| (sum - max).exp()).collect();
    let whole: f64 = powers.iter().sum();
    powers.into_iter().map(|power| power / whole).collect()
}
