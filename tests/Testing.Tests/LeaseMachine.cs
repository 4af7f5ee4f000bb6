using System.Buffers;
using System.Collections.Immutable;
using System.Text;
using Wetware.Protocol.Machines;

namespace Wetware.Testing.Tests;

public enum LeaseBug
{
    None,
    WallClock,
    StringHash,
    HashOrder,
    SpinningTimer,
    RepeatingTimer,
    LateTimer,
    NoTimer,
    WrongQueue,
    OtherReply,
    OtherSnapshot,
    LongerSnapshot,
}

/// <summary>Grants each name for a minute, and announces its expiry. A query counts the leases.</summary>
internal sealed class LeaseMachine(LeaseBug bug) : IReplicatedMachine
{
    private ImmutableHashSet<string> _held = [];

    private char Separator => bug == LeaseBug.OtherSnapshot ? ';' : ',';

    public void Apply(MachineContext context, ReadOnlySpan<byte> command, IBufferWriter<byte> reply)
    {
        var name = Encoding.UTF8.GetString(command);
        _held = _held.Add(name);
        if (bug != LeaseBug.NoTimer)
        {
            context.SetTimer(name, context.Time.AddSeconds(bug == LeaseBug.LateTimer ? 61 : 60));
        }

        // Clients read only the first byte.
        var detail = bug switch
        {
            LeaseBug.WallClock => DateTime.UtcNow.Year,
            LeaseBug.StringHash => name.GetHashCode(StringComparison.Ordinal) & 1,
            LeaseBug.HashOrder => _held.First()[0],
            LeaseBug.OtherReply => 1,
            _ => 0,
        };
        reply.Write([(byte)_held.Count, (byte)detail]);
    }

    public void OnTimer(MachineContext context, string timer)
    {
        if (_held.Contains(timer))
        {
            context.Publish(bug == LeaseBug.WrongQueue ? "other" : "expired", Encoding.UTF8.GetBytes(timer));
        }

        _held = _held.Remove(timer);
        if (bug is LeaseBug.SpinningTimer or LeaseBug.RepeatingTimer)
        {
            context.SetTimer(timer, context.Time.AddSeconds(bug == LeaseBug.SpinningTimer ? 0 : 1));
        }
    }

    public void Query(ReadOnlySpan<byte> query, IBufferWriter<byte> answer) => answer.Write([(byte)_held.Count]);

    public void Save(Stream output, int version) =>
        output.Write(
            Encoding.UTF8.GetBytes(
                string.Join(Separator, _held.Order(StringComparer.Ordinal)) + (bug == LeaseBug.LongerSnapshot ? "," : "")
            )
        );

    public void Load(Stream input, int version) =>
        _held = [.. new StreamReader(input).ReadToEnd().Split(Separator, StringSplitOptions.RemoveEmptyEntries)];
}
