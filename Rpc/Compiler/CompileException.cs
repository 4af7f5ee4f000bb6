namespace Wetware.Compiler;

/// <summary>Compilation failed. The message has one line for each error in the schemas.</summary>
internal sealed class CompileException(params IReadOnlyList<CompileError> errors) : Exception(string.Join('\n', errors))
{
    public IReadOnlyList<CompileError> Errors => errors;
}
