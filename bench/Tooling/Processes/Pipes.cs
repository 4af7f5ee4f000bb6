namespace Wetware.Tooling.Processes;

/// <summary>The standard streams of a child process that lead to its parent. The child inherits the others.</summary>
[Flags]
internal enum Pipes
{
    None = 0,
    Input = 1,
    Output = 2,
    Error = 4,
    All = Input | Output | Error,
}
