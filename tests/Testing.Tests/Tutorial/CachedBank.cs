namespace Wetware.Testing.Tests.Tutorial;

/// <summary>Has stale reads.</summary>
internal sealed class CachedBank
{
    private readonly Lock _lock = new();
    private readonly Bank _bank = new();
    private readonly int?[] _cache = new int?[3];

    public async Task<int> ExecuteAsync(Call call)
    {
        await Task.Yield();
        lock (_lock)
        {
            if (call.Amount == 0)
            {
                return _cache[call.From] ??= _bank.Execute(call);
            }

            _cache[call.From] = null; // The bug: the cache of call.To stays.
            return _bank.Execute(call);
        }
    }
}
