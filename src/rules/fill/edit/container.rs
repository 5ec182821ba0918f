//! Changes the settings of a container, which only a new container can have.

use std::path::Path;

use super::{
    Edit,
    file::{File, editor},
    settings::edited,
    syntax,
};
use crate::{
    facts::instance::{Compose, Container, Instance, Supervisor},
    platform::shell_quote,
    rules::fill::{StepContext, flags::Change},
    text::{Untrusted, is_masked},
};

/// A template of `inspect` that prints the variables, image and command as arguments of `create`, one
/// a line. They are read on the host, because the evidence lacks those that may be secret.
/// The image is named by its ID: its tag may have moved to another release of etcd.
const ARGUMENTS: &str = "{{range .Config.Env}}--env={{println .}}{{end}}\
    --entrypoint={{println .Path}}{{.Image}}{{range .Args}}{{printf \"\\n%s\" .}}{{end}}";

/// Fields of `inspect`, and the options of `create` that set them.
const OPTIONS: [(&str, &str); 8] = [
    ("HostConfig.NetworkMode", "network"),
    ("HostConfig.RestartPolicy.Name", "restart"),
    ("HostConfig.Memory", "memory"),
    ("HostConfig.CpuQuota", "cpu-quota"),
    ("HostConfig.PidsLimit", "pids-limit"),
    ("HostConfig.ReadonlyRootfs", "read-only"),
    ("Config.User", "user"),
    ("Config.WorkingDir", "workdir"),
];

fn word(text: &Untrusted) -> Option<String> {
    shell_quote(text.raw()).filter(|_| !is_masked(text.raw()))
}

/// Whether a folder of a container is on a volume that outlasts the container.
fn is_on_volume(container: &Container, folder: &Untrusted) -> bool {
    let start = container.fields.get("Config.WorkingDir").map_or("/", |known| known.value.raw());
    let folder = Path::new(start).join(folder.raw());
    let above = container.volumes.iter().filter(|it| folder.starts_with(it.inside.raw()));
    above.max_by_key(|it| it.inside.raw().len()).is_some_and(|it| it.kind.raw() != "tmpfs")
}

impl StepContext<'_> {
    /// Returns the edit for a container that Docker or Podman runs by itself.
    pub(super) fn edit_of_container(
        &self,
        instance: &Instance,
        changes: &[Change],
    ) -> Option<Edit> {
        let engine = match instance.supervisor? {
            Supervisor::Docker => "docker",
            Supervisor::Podman => "podman",
            _ => return None,
        };
        let container = instance.container().filter(|it| self.passes_data_on(instance, it))?;
        let mut edit = match &container.compose {
            Some(compose) => self.edit_of_compose(engine, instance, compose)?,
            None => self.new_container(engine, container)?,
        };
        let spell = |it: &Change| syntax::spelled(it, instance.next_start.get(&it.flag)?.syntax);
        let spelled: Vec<String> = changes.iter().filter_map(spell).collect();
        let sentences = [self.words.edit.written, self.words.edit.written_lines];
        edit.notes.extend(self.spelling_note(sentences, &spelled));
        Some(edit)
    }

    /// Whether a new container with the same volumes is known to get the data and the WAL.
    fn passes_data_on(&self, instance: &Instance, container: &Container) -> bool {
        let place = instance.member.and_then(|at| self.facts.data_place(at));
        let named = place.and_then(|place| place.named.as_ref()).map(|known| &known.value);
        let data = instance.next_start.value("data-dir").or(named);
        data.is_some_and(|data| is_on_volume(container, data))
            && instance.next_start.value("wal-dir").is_none_or(|wal| is_on_volume(container, wal))
    }

    fn edit_of_compose(&self, engine: &str, instance: &Instance, of: &Compose) -> Option<Edit> {
        let files: Option<Vec<File>> = of.files.iter().map(|path| File::of(path.raw())).collect();
        let files = files.filter(|files| !files.is_empty())?;
        let paths: Vec<&str> = files.iter().map(|file| file.word.as_str()).collect();
        // A pull may bring another release of etcd. Older releases of Compose lack the option.
        let command = format!(
            "{} && c=$(command -v {engine}-compose || echo {engine} compose) && $c -p {} -f {} up \
             {} $($c up --help | grep -q -e '--pull string' && echo --pull=never) --no-deps {}",
            editor(&files, None),
            word(&of.project)?,
            paths.join(" -f "),
            if self.is_stopped { "--no-start" } else { "-d" },
            word(&of.service)?,
        );
        Some(Edit {
            command: Some(command),
            notes: vec![self.words.edit.in_compose.to_owned()],
            lines: files.iter().map(|file| edited(instance, file)).collect(),
        })
    }

    /// Replaces a container. The old one is touched only once the new one exists, and is kept.
    fn new_container(&self, engine: &str, container: &Container) -> Option<Edit> {
        let removes_itself = container.fields.get("HostConfig.AutoRemove");
        if removes_itself.is_none_or(|known| known.value.raw() != "false") {
            return None;
        }
        let name = word(container.name.as_ref()?)?;
        // A step that only adds an option leaves etcd's arguments as they are.
        let (editor, added) = match self.values.get("container-option") {
            Some(option) => ("", format!(" --{}", shell_quote(option.strip_prefix("--")?)?)),
            None => (" && vi $f", String::new()),
        };
        let mut commands = vec![
            format!("f=$(mktemp) && {engine} inspect -f '{ARGUMENTS}' {name} > $f{editor}"),
            format!(
                r"xargs -a $f -d '\n' {engine} create --name={name}-new --volumes-from={name}{}",
                options(container)? + &added
            ),
            // The stop comes first: an update fails if a crashing container exits meanwhile.
            format!("{engine} stop {name}"),
        ];
        // Podman can change the policy only from 5.1 on.
        commands.extend((engine == "docker").then(|| format!("docker update --restart=no {name}")));
        commands.extend([
            format!("{engine} rename {name} replaced-$(date +%s)"),
            format!("{engine} rename {name}-new {name}"),
        ]);
        commands.extend((!self.is_stopped).then(|| format!("{engine} start {name}")));
        let notes =
            Vec::from_iter(added.is_empty().then(|| self.words.edit.new_container.to_owned()));
        Some(Edit { command: Some(commands.join(" && ")), notes, lines: Vec::new() })
    }
}

/// Returns the options that the evidence shows, each behind a space.
fn options(container: &Container) -> Option<String> {
    let mut options = String::new();
    for (field, option) in OPTIONS {
        let value = container.fields.get(field).map(|known| &known.value);
        if let Some(value) = value.filter(|it| !matches!(it.raw(), "0" | "-1" | "false")) {
            options += &format!(" --{option}={}", word(value)?);
        }
    }
    for port in &container.ports {
        let address = match port.host_address.as_ref().map(Untrusted::raw) {
            Some(address) if address.contains(':') => format!("[{address}]:"),
            Some(address) => format!("{address}:"),
            None => String::new(),
        };
        let mapping = format!("{address}{}:{}", port.on_host, port.inside);
        options += &format!(" -p {}", word(&mapping.into())?);
    }
    Some(options)
}
