namespace Wetware.Linearizability;

/// <summary>A call of <see cref="Model.Queue{T}"/>.</summary>
/// <param name="Verb">The kind of call.</param>
/// <param name="Value">The value to enqueue.</param>
public readonly record struct QueueCall<T>(Verb Verb, T? Value = default)
    where T : notnull
{
    /// <summary>Adds a value to the queue. The call's output is ignored.</summary>
    public static QueueCall<T> Enqueue(T value) => new(Verb.Enqueue, value);

    /// <summary>Takes a value from the queue. The call's output is the value, or null if the queue was empty.</summary>
    public static QueueCall<T> Dequeue() => new(Verb.Dequeue);

    /// <inheritdoc/>
    public override string ToString() => Verb == Verb.Enqueue ? $"enqueue {ValueText.Of(Value)}" : "dequeue";
}
