//! The build script: one module in `build/` for each job.

#[path = "build/catalog.rs"]
mod catalog;
#[path = "build/files.rs"]
mod files;
#[expect(dead_code, unreachable_pub, reason = "the program uses the rest of this code")]
#[path = "src/haystack.rs"]
mod haystack;
#[path = "build/ids.rs"]
mod ids;
#[path = "build/kinds.rs"]
mod kinds;
#[path = "build/literal.rs"]
mod literal;
#[path = "build/messages.rs"]
mod messages;
#[path = "build/metrics.rs"]
mod metrics;
#[path = "build/origin.rs"]
mod origin;
#[path = "build/parts.rs"]
mod parts;
#[path = "build/platforms.rs"]
mod platforms;
#[path = "build/prose.rs"]
mod prose;
#[path = "build/rows/mod.rs"]
mod rows;
#[path = "build/sections.rs"]
mod sections;
#[expect(dead_code, reason = "the program uses the rest of this code")]
#[path = "src/sort.rs"]
mod sort;
#[path = "build/texts.rs"]
mod texts;
#[path = "build/wordings.rs"]
mod wordings;
#[path = "build/words.rs"]
mod words;

fn main() {
    origin::emit();
    let rows = rows::load();
    let message_files = messages::files(&rows);
    let messages = messages::compile(&message_files);
    let signs = texts::compile(&rows, wordings::sign_texts(&message_files));
    rows::compile(&rows, &messages, &signs);
    ids::compile(&messages, &signs, rows.codes());
    metrics::compile();
    platforms::compile();
    words::compile(&rows);
}
