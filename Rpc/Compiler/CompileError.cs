namespace Wetware.Compiler;

/// <summary>An error in a schema. Lines and columns count from 1.</summary>
internal sealed record CompileError(string Path, int Line, int Column, string Message)
{
    /// <summary>Whether this is only a warning, which does not stop the compilation.</summary>
    public bool IsWarning { get; init; }

    /// <summary>One line, in the form that MSBuild and editors recognize.</summary>
    public override string ToString() => $"{Path}({Line},{Column}): {(IsWarning ? "warning CAPNP0004" : "error CAPNP0003")}: {Message}";
}
