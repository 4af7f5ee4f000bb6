namespace Wetware.Compiler;

/// <summary>Schemas have errors. The message has a line for each.</summary>
internal sealed class CompileException(params IReadOnlyList<CompileError> errors) : Exception(string.Join('\n', errors))
{
    public IReadOnlyList<CompileError> Errors => errors;
}
