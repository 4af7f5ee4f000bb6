using FsCheck;
using FsCheck.Fluent;

namespace Wetware.Fuzz.EndToEnd;

/// <summary>A randomly generated client call in a simulated run.</summary>
/// <param name="AtMilliseconds">
/// When it starts, counted from the start of the workload. Calls come in bursts, so that they overlap and are batched.
/// </param>
/// <param name="Kind">What it does.</param>
/// <param name="Entry">How it reaches the cluster.</param>
/// <param name="Number">Picks its node and its key.</param>
internal sealed record Call(int AtMilliseconds, CallKind Kind, Entry Entry, int Number)
{
    public static Arbitrary<Call> Any(TimeSpan duration, Setup setup) =>
        Arb.From(
            from burst in Gen.Choose(0, (int)duration.TotalMilliseconds / setup.BurstIntervalMilliseconds)
            from offset in Gen.OneOf(Gen.Choose(0, 2), Gen.Choose(0, 50))
            from kind in Gen.OneOf(Gen.Elements(Enum.GetValues<CallKind>()), Gen.Constant(setup.Focus))
            from entry in Gen.Elements(Enum.GetValues<Entry>())
            from number in Gen.Choose(0, 119)
            select new Call((burst * setup.BurstIntervalMilliseconds) + offset, kind, entry, number)
        );

    public override string ToString() => $"at {AtMilliseconds} ms: {Kind} through {Entry}";
}
