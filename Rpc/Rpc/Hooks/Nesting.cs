namespace Wetware.Rpc.Hooks;

/// <summary>
/// How deep calls on local objects and their continuations are nested on the stack of the current thread. Beyond the limit they continue
/// from the thread pool, so that a peer cannot exhaust the stack: the peer can pass this process's own objects back to it, so that they
/// call each other recursively.
/// </summary>
internal static class Nesting
{
    [ThreadStatic]
    private static int t_depth;

    /// <summary>Enters a level. Call <see cref="Leave"/> afterwards if this returned true.</summary>
    /// <returns>False if the limit is reached. The caller must then continue on the thread pool.</returns>
    public static bool TryEnter()
    {
        if (t_depth >= Limits.NestedCallsMax)
        {
            return false;
        }

        t_depth++;
        return true;
    }

    /// <summary>Leaves a level.</summary>
    public static void Leave() => t_depth--;
}
