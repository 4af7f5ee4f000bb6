namespace Wetware.Client.Serialization.Snapshots;

/// <summary>Loads a state with shared references, whose new members need constructors that could change their arguments.</summary>
/// <remarks>
/// Say each of 100,000 orders takes the same catalog. Trying each constructor on a copy of that takes quadratic time. So the state is first
/// loaded without them, and they all run on that load. Only if they change it must the second load try each on copies.
/// </remarks>
internal static class ConstructorTrial
{
    public static object? Load(Shape shape, Func<object?> read)
    {
        var pending = PendingValues.Current;
        try
        {
            var calls = pending.Postponed = [];
            var state = Declarations.Try(read);
            pending.Postponed = null;
            if (state is not null && calls is [])
            {
                return state;
            }

            pending.TrustsConstructors =
                state is not null
                && FieldHash.Of(shape, state, int.MaxValue) is { } before
                && calls.TrueForAll(static call => Declarations.Try(() => call.Constructor.Make(call.Arguments)) is not null)
                && FieldHash.Of(shape, state, int.MaxValue) == before;
            return read();
        }
        finally
        {
            (pending.Postponed, pending.TrustsConstructors) = (null, false);
        }
    }
}
