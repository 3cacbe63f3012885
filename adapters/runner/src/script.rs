//! Scripts as people save them, in the form in which the kernel runs them.

/// A script with its `#!` line first: comments before that line follow it, and a byte order mark
/// and the line ends of Windows are gone. None for what is no script.
pub fn runnable(content: &[u8]) -> Option<Vec<u8>> {
    let text = std::str::from_utf8(content).ok()?;
    let text = text.trim_start_matches('\u{feff}');
    let mut lines: Vec<&str> = text.split('\n').collect();
    let mut opening = lines
        .iter()
        .take_while(|line| line.starts_with('#') || line.trim().is_empty());
    let first = opening.position(|line| {
        let interpreter = line.strip_prefix("#!");
        interpreter.is_some_and(|path| path.trim_start().starts_with('/'))
    })?;
    lines[..=first].rotate_right(1);
    let script = lines.join("\n");
    Some(match lines[0].ends_with('\r') {
        true => script.replace("\r\n", "\n").into_bytes(),
        false => script.into_bytes(),
    })
}
