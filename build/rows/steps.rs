//! Validates the steps of a page: each says which sentences it is for, and has a title.

/// The sections whose steps a report can have.
const OF_REPORTS: [&str; 2] = ["Do", "Do afterwards"];

/// The longest title. With the status and the code, the last line then has about 100 columns.
const MAX_TITLE_CHARS: usize = 60;

/// Returns the mistakes in the steps of a page, each behind its line number.
pub(super) fn errors(page: &str) -> Vec<String> {
    let mut section = "";
    let mut variants: Vec<&str> = Vec::new();
    let mut errors: Vec<String> = Vec::new();
    for (number, line) in (1_usize..).zip(page.lines()) {
        section = line.strip_prefix("## ").unwrap_or(section);
        if section == "Says" {
            variants.extend(line.strip_prefix("- ").and_then(|it| it.split(':').next()));
        } else if OF_REPORTS.contains(&section)
            && let Some((_, step)) = line.split_once(". ").filter(|(n, _)| n.parse::<u8>().is_ok())
        {
            errors.extend(mistake(&marks(step), &variants).map(|it| format!("{number}: {it}")));
        }
    }
    errors
}

/// Returns the texts in the square brackets with which a step begins.
fn marks(mut step: &str) -> Vec<&str> {
    let mut marks = Vec::new();
    while let Some((mark, rest)) = step.strip_prefix('[').and_then(|it| it.split_once(']')) {
        marks.push(mark);
        step = rest.trim_start();
    }
    marks
}

fn mistake(marks: &[&str], variants: &[&str]) -> Option<String> {
    let named = marks.iter().find_map(|mark| mark.strip_prefix("for "));
    let mut names = named.into_iter().flat_map(|names| names.split(", "));
    if let Some(unknown) = names.find(|name| !variants.contains(name)) {
        return Some(format!("the page has no sentence `{unknown}`"));
    }
    let needs_value = marks.iter().any(|it| it.starts_with("if ") && !it.starts_with("if no "));
    if named.is_none() && !needs_value && !marks.contains(&"always") {
        return Some("the step needs `[for VARIANT, …]`, `[if NAME]` or `[always]`".to_owned());
    }
    // A page's parser reads no mark behind the risk.
    let mut before_risk = marks.iter().take_while(|it| !matches!(**it, "careful" | "dangerous"));
    let title = before_risk.find_map(|mark| mark.strip_prefix("title "));
    title.is_none_or(|title| title.chars().count() > MAX_TITLE_CHARS).then(|| {
        format!(
            "the step needs `[title WORDS]` before its risk, up to {MAX_TITLE_CHARS} characters"
        )
    })
}
