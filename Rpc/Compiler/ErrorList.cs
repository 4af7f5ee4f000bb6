namespace Wetware.Compiler;

/// <summary>Collects errors, so that one run reports all that are independent of each other.</summary>
internal sealed class ErrorList
{
    private readonly List<CompileError> _errors = [];

    public void Add(CompileException fault) =>
        _errors.AddRange([.. fault.Errors.Except(_errors).Take(CompilerLimits.ErrorsMax - _errors.Count)]);

    /// <summary>Runs a step, and records its error. Returns whether the step succeeded.</summary>
    public bool Try(Action step)
    {
        if (_errors.Count == CompilerLimits.ErrorsMax)
        {
            ThrowIfAny();
        }

        try
        {
            step();
            return true;
        }
        catch (CompileException fault)
        {
            Add(fault);
            return false;
        }
    }

    public void ThrowIfAny()
    {
        if (_errors.Count > 0)
        {
            throw new CompileException(_errors);
        }
    }
}
