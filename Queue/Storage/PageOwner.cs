using Wetware.Core;

namespace Wetware.Queue.Storage;

/// <summary>Tracks which pages a structure shares with a frozen copy of itself. The structure must not change those pages.</summary>
internal sealed class PageOwner
{
    private int _sharedUntil;

    /// <summary>
    /// The epoch that new pages get. Each freeze increments it, so pages with an older epoch are shared with the frozen copy until that
    /// copy is released.
    /// </summary>
    public int Epoch { get; private set; } = 1;

    public bool IsShared(int epoch) => epoch <= _sharedUntil;

    public void Freeze()
    {
        Invariant.Check(_sharedUntil == 0);
        _sharedUntil = Epoch++;
    }

    public void Release()
    {
        Invariant.Check(_sharedUntil != 0);
        _sharedUntil = 0;
    }
}
