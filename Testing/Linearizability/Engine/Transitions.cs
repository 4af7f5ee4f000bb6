using System.Runtime.CompilerServices;

namespace Wetware.Linearizability.Engine;

/// <summary>
/// A model whose states and calls are replaced by integer ids, with each transition computed once and cached. The search sees the model
/// only through this class.
/// </summary>
internal abstract class Transitions
{
    private readonly StepTable _steps = new();
    private readonly StepTable _excluded = new();

    /// <summary>The id of the initial state.</summary>
    public const int InitialState = 0;

    /// <summary>The estimated memory of the states and of the cached steps.</summary>
    public long Bytes => StateBytes + _steps.Bytes + _excluded.Bytes;

    protected abstract long StateBytes { get; }

    /// <summary>The state after a call, or <see cref="StepTable.Illegal"/> if the call's recorded output is wrong in this state.</summary>
    public int Next(int state, int call)
    {
        var next = _steps.Find(state, call);
        return next != StepTable.Unknown ? next : Learn(state, call);
    }

    /// <summary>
    /// Whether a call's recorded output is wrong in this state and in all later ones, until some call resets the state. For example,
    /// appends never change the start of a text, but an overwrite does.
    /// </summary>
    public bool Excludes(int state, int call)
    {
        var known = _excluded.Find(state, call);
        if (known == StepTable.Unknown)
        {
            known = IsExcluded(state, call) ? 1 : 0;
            _excluded.Add(state, call, known);
        }

        return known == 1;
    }

    protected void Forget()
    {
        _steps.Clear();
        _excluded.Clear();
    }

    protected abstract int Compute(int state, int call);

    protected abstract bool IsExcluded(int state, int call);

    [MethodImpl(MethodImplOptions.NoInlining)]
    private int Learn(int state, int call)
    {
        var next = Compute(state, call);
        _steps.Add(state, call, next);
        return next;
    }
}
