//! The program `bronzectl`.

fn main() -> std::process::ExitCode {
    bronzeward_cli::main()
}
