using System.Buffers;
using System.Globalization;
using System.Runtime.InteropServices;
using Wetware.Protocol.Machines;

namespace Wetware.Queue.Tests.Applications;

/// <summary>
/// Four accounts. A command is three bytes: from, to and cents. Money from an account to itself is held until a timer returns it. From
/// version 2 on, a transfer pays one more cent to the first account.
/// </summary>
/// <param name="forgetsHeld">A planted bug: its snapshots lack the money that is held.</param>
internal sealed class Bank(bool forgetsHeld = false) : IReplicatedMachine
{
    public const long Total = 4_000;

    private readonly long[] _cents = [1_000, 1_000, 1_000, 1_000, 0];

    public long Held => _cents[^1];

    public long Sum => _cents.Sum();

    public void Apply(MachineContext context, ReadOnlySpan<byte> command, IBufferWriter<byte> reply)
    {
        var fee = context.Version - 1;
        if (command is not [< 4 and var from, < 4 and var to, var cents] || _cents[from] < cents + fee)
        {
            context.Reject("no");
            return;
        }

        _cents[from] -= cents + fee;
        _cents[0] += fee;
        _cents[from == to ? 4 : to] += cents;
        if (from == to)
        {
            var due = context.Time.AddMilliseconds(cents);
            var name = string.Create(CultureInfo.InvariantCulture, $"{from} {cents} {due.ToUnixTimeMilliseconds()} {context.Index}");
            context.SetTimer(name, due);
        }

        context.Publish("events", command);
        Query([], reply);
    }

    public void OnTimer(MachineContext context, string timer)
    {
        var numbers = Array.ConvertAll(timer.Split(' '), static word => long.Parse(word, CultureInfo.InvariantCulture));
        Assert.True(context.Time.ToUnixTimeMilliseconds() >= numbers[2]);
        _cents[numbers[0]] += numbers[1];
        _cents[^1] -= numbers[1];
    }

    public void Query(ReadOnlySpan<byte> query, IBufferWriter<byte> answer) => answer.Write(MemoryMarshal.AsBytes(_cents.AsSpan()));

    public Action<Stream>? Capture(int version)
    {
        var copy = MemoryMarshal.AsBytes(_cents.AsSpan()).ToArray();
        return version == 1 ? null : output => output.Write(copy);
    }

    public void Save(Stream output, int version) => output.Write(MemoryMarshal.AsBytes(_cents.AsSpan()));

    public void Load(Stream input, int version) => input.ReadExactly(MemoryMarshal.AsBytes(_cents.AsSpan(0, forgetsHeld ? 4 : 5)));

    public ulong? Digest() => _cents.Aggregate(0UL, static (hash, cents) => (hash * 1_000_003) + (ulong)cents);
}
