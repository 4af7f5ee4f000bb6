namespace Wetware.Wasm.Wasi;

/// <summary>The part of a host function that may wait. Meanwhile, others can have the guest's turn and its spare stack.</summary>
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
