using Wetware.Linearizability.Hooks;

namespace Wetware.Linearizability;

/// <summary>
/// Starts a test that needs no model. Concurrent calls must give results that the class itself gives for some order of them with one
/// thread. So the test finds races, and no bug that also occurs with one thread.
/// </summary>
public static class Linearizable
{
    /// <summary>Starts the test of a class. Add its operations next.</summary>
    /// <param name="create">Creates an object in the initial state, for one run. It is disposed afterwards if it is disposable.</param>
    public static Linearizable<T> Of<T>(Func<T> create)
    {
        ArgumentNullException.ThrowIfNull(create);
        return new(new(() => create(), [], []));
    }

    /// <inheritdoc cref="Of{T}(Func{T})"/>
    public static Linearizable<T> Of<T>(Func<Task<T>> create)
    {
        ArgumentNullException.ThrowIfNull(create);
        return new(new(() => TaskHooks.Ended(create()).GetAwaiter().GetResult(), [], []));
    }
}
