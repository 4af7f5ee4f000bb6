using System.Buffers;
using System.Runtime.InteropServices;
using Wetware.Protocol.Machines;

namespace Wetware.Fuzz.Raft;

/// <summary>
/// Accounts and transfers, on the public interface of state machines. Each transfer publishes an event, and a timer publishes a statement.
/// Version 2 charges a fee, which goes to account 0.
/// </summary>
internal sealed class LedgerMachine : IReplicatedMachine
{
    public const int Accounts = 4;
    public const int Opening = 20;

    private readonly int[] _balances = [.. Enumerable.Repeat(Opening, Accounts)];

    public int Total => _balances.Sum();

    private Span<byte> Bytes => MemoryMarshal.AsBytes(_balances.AsSpan());

    public void Apply(MachineContext context, ReadOnlySpan<byte> command, IBufferWriter<byte> reply)
    {
        var (from, to, amount, fee) = (command[0], command[1], command[2], context.Version - 1);
        if (_balances[from] < amount + fee)
        {
            context.Reject("insufficient funds");
            return;
        }

        _balances[from] -= amount + fee;
        _balances[to] += amount;
        _balances[0] += fee;
        context.Publish("transfers", command);
        context.SetTimer("statement", context.Time.AddMinutes(1));
        reply.Write(Bytes);
    }

    public void OnTimer(MachineContext context, string timer) => context.Publish("statements", Bytes);

    public void Query(ReadOnlySpan<byte> query, IBufferWriter<byte> answer) => answer.Write(Bytes);

    public void Save(Stream output, int version) => output.Write(Bytes);

    public Action<Stream> Capture(int version)
    {
        var copy = Bytes.ToArray();
        return output => output.Write(copy);
    }

    public void Load(Stream input, int version) => input.ReadExactly(Bytes);

    public ulong? Digest() => _balances.Aggregate(0UL, static (hash, balance) => (hash * 257) + (ulong)balance);
}
