namespace Wetware.Compiler;

/// <summary>An error in a schema. Lines and columns count from 1.</summary>
internal sealed record CompileError(string Path, int Line, int Column, string Message)
{
    /// <summary>One line, in the form that MSBuild and editors recognize.</summary>
    public override string ToString() => $"{Path}({Line},{Column}): error CAPNP0003: {Message}";
}
