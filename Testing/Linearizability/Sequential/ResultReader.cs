using System.Reflection;
using Wetware.Linearizability.Scheduling;
using Wetware.Linearizability.Values;

namespace Wetware.Linearizability.Sequential;

/// <summary>Makes a call, and turns its outcome into a <see cref="CallResult"/>. Safe for concurrent use.</summary>
/// <param name="test">The assembly of the test.</param>
internal sealed class ResultReader(Assembly test)
{
    private readonly Awaitables _awaitables = new();
    private readonly ContentReader _contents = new(new(test.GetName().Name!));

    /// <inheritdoc cref="Awaitables.Finish"/>
    public object? Finish(object? value, Type declared) => _awaitables.Finish(value, declared);

    /// <param name="call">Calls the operation, and finishes it.</param>
    public CallResult Call(Func<object?> call)
    {
        var thread = ControlledThread.Current;
        var wasSettled = thread?.Scheduler.IsSettled(thread);
        var result = Outcome(call);
        return thread is null ? result : result with { IsSettled = wasSettled is true && thread.Scheduler.IsSettled(thread) };
    }

    /// <summary>The parts of a returned value that have changed since, as those of a reference into the object under test may.</summary>
    public List<Content.Difference> ChangesOf(CallResult result) =>
        result.Value is { } value ? result.Content.DifferencesFrom(_contents.Read(value).Content) : [];

    private CallResult Outcome(Func<object?> call)
    {
        object? value;
        try
        {
            value = call();
        }
        catch (Exception thrown)
            when (thrown is not (RunAbortedException or ThreadInterruptedException) && !FailedAssertions.IsAssertion(thrown.GetType()))
        {
            return new(new Content($"throws {ContentReader.NameOf(thrown)}")) { Thrown = thrown.GetType() };
        }

        if (value is CallResult done)
        {
            return done;
        }

        if (value is not Exception && ContentReader.OfPlain(value) is { } plain)
        {
            return new(plain);
        }

        var (content, unread) = _contents.Read(value!);
        return new(content)
        {
            Value = value,
            HasIdentity = _contents.ShapeOf(value!).Equality == Equality.Identity,
            Unread = unread,
        };
    }
}
