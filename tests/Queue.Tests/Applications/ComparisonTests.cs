using System.Buffers;
using FsCheck.Fluent;
using Wetware.Core;
using Wetware.Protocol.Machines;
using Wetware.Queue.Applications;
using Wetware.Testing;

namespace Wetware.Queue.Tests.Applications;

/// <summary>Three replicas without digests share a log. The last has a bug, and reports come in any order or not at all.</summary>
public sealed class ComparisonTests
{
    public enum Effect
    {
        Reply,
        Rejection,
        Timer,
        Message,
    }

    private enum Kind
    {
        Command,
        WrongCommand,
        Checkpoint,
        Report,
        Snapshot,
    }

    [Theory]
    [InlineData(Effect.Reply)]
    [InlineData(Effect.Rejection)]
    [InlineData(Effect.Timer)]
    [InlineData(Effect.Message)]
    public void Only_the_replica_with_another_effect_is_outvoted_and_not_before_its_entry(Effect bug)
    {
        var kinds = Gen.Elements([.. Enum.GetValues<Kind>(), Kind.Command, Kind.Command, Kind.Report, Kind.Report]);
        Property.Check(
            kinds.SelectMany(kind => Gen.Choose(0, 2).Select(node => (kind, node))),
            steps => Run(bug, steps),
            cases: 100,
            steps: 40
        );
    }

    private static void Run(Effect bug, (Kind Kind, int Node)[] steps)
    {
        var builds = Array.ConvertAll<Effect?, MachineRegistration>([null, null, bug], static one => new("echo", () => new Echo(one)));
        var cores = Array.ConvertAll(builds, static build => new MachineCore(build));
        Commit(new MachineRequest(MachineRequestKind.Switch, Number: 1, Account: 4).Encode());
        Commit(new MachineRequest(MachineRequestKind.OpenSession).Encode());
        LogIndex? wrong = null;
        foreach (var (kind, node) in steps.Concat([(Kind.Checkpoint, 0), (Kind.Report, 2), (Kind.Report, 0), (Kind.Report, 1)]))
        {
            switch (kind)
            {
                case Kind.Command or Kind.WrongCommand:
                    var body = new ArrayBufferWriter<byte>();
                    MachineRequest.WriteItem(body, [(byte)kind]);
                    Commit(new MachineRequest(MachineRequestKind.Execute, Session: 1, cores[0].Applied.Value).Encode(body.WrittenSpan));
                    wrong ??= kind == Kind.WrongCommand ? cores[0].Applied : null;
                    break;
                case Kind.Checkpoint:
                    Commit(new MachineRequest(MachineRequestKind.Checkpoint, Number: 3).Encode());
                    break;
                case Kind.Report when cores[node].Comparison!.NewReport(new((ulong)node + 1)) is { } report:
                    Commit(report);
                    break;
                case Kind.Snapshot:
                    var snapshot = new MemoryStream();
                    cores[node].Capture(out _)(snapshot);
                    cores[node] = MachineCore.Load(builds[node], new MemoryStream(snapshot.ToArray()));
                    break;
            }

            Assert.DoesNotContain(cores[..2], static core => core.Divergence is { IsOutvoted: true });
        }

        Assert.Equal([null, null, wrong is null ? null : true], cores.Select(static core => core.Divergence?.IsOutvoted));
        if (cores[2].Divergence is { } found)
        {
            Assert.True(found.Finding.Contains("at or before", StringComparison.Ordinal) ? found.Entry >= wrong : found.Entry == wrong);
        }

        void Commit(byte[] entry) => Array.ForEach(cores, core => core.Apply(core.Applied.Next, 1_000, entry));
    }

    private sealed class Echo(Effect? bug) : IReplicatedMachine
    {
        public void Apply(MachineContext context, ReadOnlySpan<byte> command, IBufferWriter<byte> reply)
        {
            var wrong = command[0] == (byte)Kind.WrongCommand ? bug : null;
            reply.Write(wrong == Effect.Reply ? [9] : command);
            context.SetTimer("timer", context.Time.AddDays(wrong == Effect.Timer ? 2 : 1));
            context.Publish("queue", wrong == Effect.Message ? [9] : command);
            if (wrong == Effect.Rejection)
            {
                context.Reject("no");
            }
        }

        public void Query(ReadOnlySpan<byte> query, IBufferWriter<byte> answer) => throw new NotSupportedException();

        public void Save(Stream output, int version) { }

        public void Load(Stream input, int version) { }
    }
}
