//! The variables by which a developer asks for a long test. `tests/run` leaves such tests out.

/// Returns the value of the variable that a test needs. Without it the test fails, so that it cannot
/// pass without having run.
pub(crate) fn requested(variable: &str) -> String {
    std::env::var(variable)
        .unwrap_or_else(|_| panic!("this test runs only with {variable}: see tests/lab/README.md"))
}
