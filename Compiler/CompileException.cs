namespace Wetware.Compiler;

/// <summary>Schemas have errors. Each is one line, in the form that MSBuild and editors recognize.</summary>
internal sealed class CompileException(params IReadOnlyList<string> errors) : Exception(string.Join('\n', errors))
{
    public IReadOnlyList<string> Errors => errors;
}
