using System.Buffers;
using Wetware.Host;
using Wetware.Protocol.Machines;
using Wetware.Raft.Log;

namespace Wetware.Bench.StateMachines;

/// <summary>A node with the default options, which hosts a machine that counts commands. It uses the public API only.</summary>
internal sealed class WetwareMember(WetwareNode node) : IMember
{
    private const string Name = "count";

    /// <summary>The log's cache has an array for each entry, so it grows again when small commands replace the large ones that filled it.</summary>
    public int CommandsUntilSteady => LogLimits.CacheBytesDefault / MemberProcess.CommandBytes;

    public static async Task<IMember> StartAsync(string folder, int[] ports, int index) =>
        new WetwareMember(
            await WetwareNode.StartAsync(
                WetwareOptions.Default with
                {
                    DataFolder = Path.Combine(folder, $"{index}"),
                    Listen = [$"/ip4/127.0.0.1/tcp/{ports[index]}"],
                    Join = index == 0 ? [] : [$"/ip4/127.0.0.1/tcp/{ports[0]}"],
                    FoundAfter = TimeSpan.Zero,
                    Machines = [new(Name, static () => new Counter())],
                }
            )
        );

    public async Task LeadAsync()
    {
        await node.WhenReadyAsync();
        await CountAsync();

        // The local status comes first. Listing the groups allocates, which the check of a single node would count.
        while (
            node.Groups[0].Voters.Length < 3
            || await node.Session.Groups.ListAsync() is not [{ Voters.Length: 3 }, { Voters.Length: 3, IsMoving: false } group]
            || group.Leader != group.Wanted[0]
        )
        {
            await Task.Delay(100);
        }

        await (node.Groups is [_, { IsLeader: true }] ? Task.CompletedTask : Task.Delay(Timeout.Infinite));
    }

    public Func<ValueTask> NewCaller(byte[] command)
    {
        var (machine, reply) = (node.Session.Machines.Get(Name), new ArrayBufferWriter<byte>());
        return () =>
        {
            reply.ResetWrittenCount();
            return machine.ExecuteAsync(command, reply);
        };
    }

    public async Task<long> CountAsync() => BitConverter.ToInt64(await node.Session.Machines.Get(Name).QueryAsync([]));

    public ValueTask DisposeAsync() => node.DisposeAsync();

    internal sealed class Counter : IReplicatedMachine
    {
        private long _count;

        public void Apply(MachineContext context, ReadOnlySpan<byte> command, IBufferWriter<byte> reply)
        {
            _count++;
            Query([], reply);
        }

        public void Query(ReadOnlySpan<byte> query, IBufferWriter<byte> answer)
        {
            BitConverter.TryWriteBytes(answer.GetSpan(sizeof(long)), _count);
            answer.Advance(sizeof(long));
        }

        public void Save(Stream output, int version) => output.Write(BitConverter.GetBytes(_count));

        public void Load(Stream input, int version)
        {
            using var reader = new BinaryReader(input);
            _count = reader.ReadInt64();
        }
    }
}
