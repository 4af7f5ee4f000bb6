namespace Wetware.Linearizability.Engine;

/// <summary>
/// The order of linearized operations on the search's current path, and the best order so far. The search goes through the returns of the
/// operations in time order, and the best order is the one that got past the most returns.
/// </summary>
internal sealed class Trail
{
    private int[] _now = [];
    private int[] _best = [];
    private int _bestLength;
    private int _bestReturns;

    /// <summary>
    /// The length of the common prefix of the current and the best order. Only the rest is copied when the current order becomes the best,
    /// so an operation is copied at most once for each time it is pushed.
    /// </summary>
    private int _common;

    public int Length { get; private set; }

    /// <summary>The best order, as positions among the operations that are searched.</summary>
    public ReadOnlySpan<int> Best => _best.AsSpan(0, _bestLength);

    public void Reset(int operations)
    {
        if (_now.Length < operations)
        {
            _now = new int[operations];
            _best = new int[operations];
        }

        (Length, _bestReturns, _bestLength, _common) = (0, 0, 0, 0);
    }

    public void Push(int position) => _now[Length++] = position;

    public void Note(int returns)
    {
        if (returns > _bestReturns)
        {
            _now.AsSpan(_common..Length).CopyTo(_best.AsSpan(_common));
            (_bestReturns, _bestLength, _common) = (returns, Length, Length);
        }
    }

    public void Truncate(int length) => (Length, _common) = (length, Math.Min(_common, length));
}
