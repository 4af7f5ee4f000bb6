namespace Wetware.Rpc.Vat;

/// <summary>
/// Reusable lists of effects (actions that run outside the connection's lock). Each thread keeps a few, because an effect may need another
/// list while the first is still in use.
/// </summary>
internal static class EffectLists
{
    /// <summary>
    /// The capacity, in effects, of the largest list that is kept for reuse. Closing a connection can produce one effect for each of its
    /// calls.
    /// </summary>
    private const int KeptMax = 256;

    [ThreadStatic]
    private static Stack<List<Effect>>? t_spare;

    /// <summary>An empty list.</summary>
    public static List<Effect> Rent() => t_spare is { } spare && spare.TryPop(out var list) ? list : [with(8)];

    /// <summary>Returns a list to the pool.</summary>
    public static void Return(List<Effect> effects)
    {
        effects.Clear();
        if (effects.Capacity <= KeptMax)
        {
            (t_spare ??= new Stack<List<Effect>>()).Push(effects);
        }
    }
}
