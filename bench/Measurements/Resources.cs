namespace Wetware.Bench.Measurements;

/// <summary>Owns a number of objects that is known only at run time, and disposes them in reverse order.</summary>
internal sealed class Resources : IAsyncDisposable
{
    private readonly Stack<IAsyncDisposable> _all = [];

    public T Add<T>(T resource)
        where T : IAsyncDisposable
    {
        _all.Push(resource);
        return resource;
    }

    public async ValueTask DisposeAsync()
    {
        if (_all.TryPop(out var last))
        {
            try
            {
                await last.DisposeAsync();
            }
            finally
            {
                // A client that fails to close must not leave its servers running.
                await DisposeAsync();
            }
        }
    }
}
