using System.Text.Json.Serialization;
using Wetware.Client;
using Wetware.Protocol.Machines;
using Wetware.Protocol.Queues;

namespace Wetware.Host.Tests.Values;

/// <summary>
/// Each change of a type works through a rollout and its rollback, in both directions. So each addition is also a removal.
/// </summary>
[Long]
public sealed class ChangeTableTests
{
    private static readonly Build<First> s_first = new(new("a", 2), static v => (v.Name, v.Count));

    private static readonly Dictionary<string, Action> s_changes = new()
    {
        [nameof(AddsMember)] = static () => Check(s_first, new Build<AddsMember>(new("a", 2, 7), static v => (v.Name, v.Count))),
        [nameof(AddsOptional)] = static () =>
            Check(s_first, new Build<AddsOptional>(new("a", 2), static v => (v.Name + v.Currency[3..], v.Count))),
        [nameof(AddsInitialized)] = static () =>
            Check(s_first, new Build<AddsInitialized>(new("a", 2), static v => (v.Name, v.Count * v.Factor))),
        [nameof(AddsList)] = static () => Check(s_first, new Build<AddsList>(new("a", 2), static v => (v.Name, v.Count * v.Factors.Sum()))),
        [nameof(AddsObject)] = static () => Check(s_first, new Build<AddsObject>(new("a", 2, new(1, "")), static v => (v.Name, v.Count))),
        [nameof(AddsComputed)] = static () => Check(s_first, new Build<AddsComputed>(new("a", 2), static v => (v.Name, v.Count))),
        [nameof(AddsEnum)] = static () => Check(s_first, new Build<AddsEnum>(new("a", 2, Color.Blue), static v => (v.Name, v.Count))),
        [nameof(AddsSubclass)] = static () => Check(s_first, new Build<AddsSubclass>(new("a", 2), static v => (v.Name, v.Count))),
        [nameof(Reorders)] = static () => Check(s_first, new Build<Reorders>(new(2, "a"), static v => (v.Name, v.Count))),
        [nameof(ToLong)] = static () => Check(s_first, new Build<ToLong>(new("a", 2), static v => (v.Name, v.Count))),
        [nameof(ToDecimal)] = static () => Check(s_first, new Build<ToDecimal>(new("a", 2), static v => (v.Name, v.Count))),
        [nameof(ToDouble)] = static () => Check(s_first, new Build<ToDouble>(new("a", 2), static v => (v.Name, v.Count))),
        [nameof(ToNullable)] = static () => Check(s_first, new Build<ToNullable>(new("a", 2), static v => (v.Name, v.Count))),
        [nameof(ToStruct)] = static () => Check(s_first, new Build<ToStruct>(new("a", 2), static v => (v.Name, v.Count))),
        [nameof(HidesSetter)] = static () => Check(s_first, new Build<HidesSetter>(new("a") { Count = 2 }, static v => (v.Name, v.Count))),
        [nameof(OtherInitial)] = static () => Check(s_first, new Build<OtherInitial>(new("a", 2), static v => (v.Name, v.Count))),
        [nameof(KeepsName)] = static () => Check(s_first, new Build<KeepsName>(new("a", 2), static v => (v.Name, v.Total))),
        [nameof(Appends)] = static () => Check(Having(Before.Status.Paid), Having(Appends.Status.Paid)),
        [nameof(Inserts)] = static () => Check(Having(Before.Status.Paid), Having(Inserts.Status.Paid)),
        [nameof(Swaps)] = static () => Check(Having(Before.Status.Paid), Having(Swaps.Status.Paid)),
        [nameof(Renames)] = static () => Check(Having(Before.Status.Paid), Having(Renames.Status.Settled)),
        ["ItemsGainMember"] = static () =>
            Check(
                new Build<Dictionary<string, First[]>>(new() { ["k"] = [new("a", 2)] }, static v => v["k"][0].Count),
                new Build<Dictionary<string, List<AddsOptional>>>(new() { ["k"] = [new("a", 2)] }, static v => v["k"][0].Count)
            ),
        ["ListToArray"] = static () => Check(new Build<List<int>>([1, 2], static v => v[1]), new Build<long[]>([1, 2], static v => v[1])),
    };

    public static TheoryData<string> Changes => [.. s_changes.Keys];

    [Theory]
    [MemberData(nameof(Changes))]
    public void Messages_logs_snapshots_and_retries_survive(string change) => s_changes[change]();

    private static Build<Box<List<T>>> Having<T>(T member) => new(new() { Value = [member] }, v => v.Value!.Contains(member));

    private static void Check<TOld, TNew>(Build<TOld> old, Build<TNew> next)
    {
        Roll(old, next);
        Roll(next, old);
    }

    private static void Roll<TOld, TNew>(Build<TOld> old, Build<TNew> next)
    {
        var expected = old.Show(old.Value);
        var message = Replica.Write(old.Value);
        var redelivered = Replica.Read<TNew>(message);
        Assert.Equal(expected, next.Show(redelivered));
        Assert.Equal(expected, next.Show(Replica.Dequeue<TNew>(Replica.Enqueue(old.Value))));
        Assert.True(
            Replica.Enqueue(old.Value).Payload.SequenceEqual(Replica.Enqueue(next.Value).Payload)
                || RequestSummary.IsRepeat(SummaryOf(old.Value).Span, SummaryOf(next.Value).Span)
        );

        var first = Replica.Start(old.Create);
        first.Execute(message, key: 1);
        first.Checkpoint();
        foreach (var second in new[] { first.Replay(next.Create), first.Reload(next.Create) })
        {
            Assert.Equal(("", expected), (second.Core.Mismatch, next.ShowState(second)));
            Assert.Equal(expected, next.Show(Replica.Read<TNew>(second.Execute(Replica.Write(redelivered), key: 1))));
            Assert.Equal(1UL, second.Core.Commands);
            Assert.Equal(expected, next.Show(second.Published<TNew>()));

            second.Execute(Replica.Write(next.Value));
            second.Checkpoint();
            Assert.All([second.Replay(old.Create), second.Reload(old.Create)], back =>
                Assert.Equal(("", expected), (back.Core.Mismatch, old.ShowState(back)))
            );
        }
    }

    private static ReadOnlyMemory<byte> SummaryOf<T>(T value)
    {
        var digest = PayloadJson.Default.MessagesOf(typeof(T))!.Digest;
        var summary = new RequestSummary();
        digest.AddTo(ref summary, Replica.Enqueue(value).Payload, "q", place: 0);
        return summary.Finish(envelope: 0, (uint)digest.Format);
    }

    public sealed record First(string Name, int Count);

    public sealed record AddsMember(string Name, int Count, int Extra);

    public sealed record AddsOptional(string Name, int Count, string Currency = "EUR");

    public sealed record AddsInitialized(string Name, int Count)
    {
        public int Factor { get; init; } = 1;
    }

    public sealed record AddsList(string Name, int Count)
    {
        public List<int> Factors { get; } = [1];
    }

    public sealed record AddsObject(string Name, int Count, Plain? Extra);

    public sealed record AddsComputed(string Name, int Count)
    {
        public int Twice => 2 * Count;
    }

    public sealed record AddsEnum(string Name, int Count, Color Color);

    public record AddsSubclass(string Name, int Count);

    public sealed record Special() : AddsSubclass("", 0);

    public sealed record Reorders(int Count, string Name);

    public sealed record ToLong(string Name, long Count);

    public sealed record ToDecimal(string Name, decimal Count);

    public sealed record ToDouble(string Name, double Count);

    public sealed record ToNullable(string? Name, int? Count);

    public readonly record struct ToStruct(string Name, int Count);

    public sealed record HidesSetter(string Name)
    {
        public int Count { get; internal set; }
    }

    public sealed record OtherInitial(string Name, int Count = 9);

    public sealed record KeepsName(string Name, [property: JsonPropertyName("Count")] int Total);

    public static class Before
    {
        public enum Status
        {
            New,
            Paid,
        }
    }

    public static class Appends
    {
        public enum Status
        {
            New,
            Paid,
            Cancelled,
        }
    }

    public static class Inserts
    {
        public enum Status
        {
            New,
            Cancelled,
            Paid,
        }
    }

    public static class Swaps
    {
        public enum Status
        {
            Paid,
            New,
        }
    }

    public static class Renames
    {
        public enum Status
        {
            New,
            Settled,
            Paid = Settled,
        }
    }

    private sealed record Build<T>(T Value, Func<T, object> Observe)
    {
        public Func<IReplicatedMachine> Create => static () => new Echo<T, T>(static command => command);

        public string Show(T value) => $"{Observe(value)}";

        public string ShowState(Replica replica) => Show(((Echo<T, T>)replica.Core.Machine).State.Value!);
    }
}
