namespace Wetware.Wasm.Wasi;

/// <summary>
/// Marks the part of a host function that may block. Meanwhile, other guests can use this guest's time slice and its unused stack budget.
/// </summary>
internal readonly struct HostWait : IDisposable
{
    private readonly Store _store;

    public HostWait(Store store)
    {
        _store = store;
        store.ShrinkStack();
        store.Options.Turns?.Leave(store);
        store.Options.Turns?.Pace(store);
    }

    public void Dispose() => _store.Options.Turns?.Enter(_store, isBusy: false);
}
