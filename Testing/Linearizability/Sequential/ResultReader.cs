using System.Reflection;
using Wetware.Linearizability.Scheduling;

namespace Wetware.Linearizability.Sequential;

/// <summary>Makes a call, and turns its outcome into a <see cref="CallResult"/>. Safe for concurrent use.</summary>
/// <param name="test">The assembly of the test.</param>
internal sealed class ResultReader(Assembly test)
{
    private readonly Awaitables _awaitables = new();
    private readonly ContentReader _contents = new(new(test.GetName().Name!));

    /// <inheritdoc cref="Awaitables.Finish"/>
    public object? Finish(object? value, Type declared, Assembly test) => _awaitables.Finish(value, declared, test);

    /// <param name="call">Calls the operation, and finishes it.</param>
    public CallResult Call(Func<object?> call)
    {
        var thread = ControlledThread.Current;
        var wasSettled = thread?.Scheduler.IsSettled(thread);
        var result = Outcome(call);
        return thread is null ? result : result with { IsSettled = wasSettled is true && thread.Scheduler.IsSettled(thread) };
    }

    /// <summary>The paths within a returned value that have changed since, as those of a reference into the object under test may.</summary>
    public IEnumerable<string> ChangesOf(CallResult result)
    {
        if (result.Value is null)
        {
            return [];
        }

        var later = _contents.Read(result.Value);
        return result
            .Content.DifferencesFrom(later.Content)
            .Select(static part => part.Path)
            .Concat(result.Instances.Where(one => later.Instances.GetValueOrDefault(one.Key) != one.Value).Select(static one => one.Key));
    }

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

        return value is not Exception && ContentReader.OfPlain(value) is { } plain ? new(plain) : _contents.Read(value!);
    }
}
