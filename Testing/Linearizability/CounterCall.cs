namespace Wetware.Linearizability;

/// <summary>A call of <see cref="Model.Counter"/>.</summary>
/// <param name="Verb">The kind of call.</param>
/// <param name="Amount">What it adds; zero for a read.</param>
public readonly record struct CounterCall(Verb Verb, long Amount = 0)
{
    /// <summary>Reads the counter. The call's output is the value.</summary>
    public static CounterCall Read() => new(Verb.Read);

    /// <summary>Adds to the counter. The call's output is the new value, or null if the system under test does not return it.</summary>
    public static CounterCall Add(long amount) => new(Verb.Add, amount);

    /// <inheritdoc/>
    public override string ToString() => Verb == Verb.Read ? "read" : $"add {ValueText.Of(Amount)}";
}
