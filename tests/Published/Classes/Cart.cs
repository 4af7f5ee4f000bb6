public interface IPrices
{
    int Of(string item);

    Services.Product Find(Services.Product example);

    Task<int> FetchAsync(string item, CancellationToken cancellationToken);
}

/// <summary>A correct class. It asks a dependency for a price outside its lock, so that threads meet in that dependency.</summary>
public sealed class Cart(Func<string, Task<int>> priceOf, IDisposable? owned = null) : IDisposable
{
    private readonly Dictionary<string, int> _lines = [];

    public Cart(Func<string, int> priceOf, IDisposable? owned = null)
        : this(item => Task.FromResult(priceOf(item)), owned) { }

    public async Task<int> AddAsync(string item)
    {
        var price = 0;
        try
        {
            price = await priceOf(item);
        }
        catch (Exception failure) when (failure.GetType().Name != "RunAbortedException")
        {
            // An exception would count as a result, and a dependency that never works would pass.
            System.Diagnostics.Trace.Fail($"{failure}");
        }

        System.Diagnostics.Trace.Assert(price > 0, "the dependency gave no price");
        lock (_lines)
        {
            return _lines[item] = _lines.GetValueOrDefault(item) + price;
        }
    }

    public int Total()
    {
        lock (_lines)
        {
            return _lines.Values.Sum();
        }
    }

    public void Dispose() => owned?.Dispose();
}
