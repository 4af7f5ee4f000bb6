/// <summary>Code under test. A coverage collector instruments it.</summary>
public sealed class Counter(bool isAtomic)
{
    private int _count;

    public async Task<int> NextAsync()
    {
        await Task.Yield();
        return isAtomic ? Interlocked.Increment(ref _count) : ++_count;
    }
}
