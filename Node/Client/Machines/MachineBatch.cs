using System.Buffers;
using System.Diagnostics;
using System.Runtime.InteropServices;
using Wetware.Protocol.Machines;

namespace Wetware.Client;

/// <summary>Commands of a machine that go to the log as one entry, with the calls that wait for them. Reused after its last reply.</summary>
internal sealed class MachineBatch
{
    /// <summary>Bytes of commands in a batch, unless it has only one. Further commands go to the next.</summary>
    private const int BytesMax = 256 << 10;

    /// <summary>Commands in a batch, so that its first caller does not wait long for the last.</summary>
    private const int CommandsMax = 2_048;

    private readonly ArrayBufferWriter<byte> _bytes = new();
    private readonly List<PendingCommand> _calls = [];

    // The number of commands with a result, and their bytes.
    private int _answered;
    private int _answeredBytes;

    /// <summary>The span of its first command, which the request continues.</summary>
    public Activity? Trace { get; private set; }

    public bool IsDone => _answered == _calls.Count;

    /// <summary>Whether it is worth keeping, which it is not after a large command.</summary>
    public bool IsSmall => _bytes.Capacity <= 2 * BytesMax;

    public bool HasRoomFor(int bytes) => _calls.Count < CommandsMax && _bytes.WrittenCount + bytes <= BytesMax;

    public void Add(ReadOnlySpan<byte> command, PendingCommand call)
    {
        if (_calls.Count == 0)
        {
            _ = _bytes.GetSpan(MachineRequest.Bytes);
            _bytes.Advance(MachineRequest.Bytes);
            Trace = Activity.Current;
        }

        MachineRequest.WriteItem(_bytes, command);
        _calls.Add(call);
    }

    /// <summary>Returns a request with the commands that have no result yet. Its header takes the place of earlier ones.</summary>
    public ReadOnlyMemory<byte> Request(ulong session, ulong number)
    {
        var rest = MemoryMarshal.AsMemory(_bytes.WrittenMemory)[_answeredBytes..];
        new MachineRequest(MachineRequestKind.Execute, session, number).Write(rest.Span);
        return rest;
    }

    /// <summary>Completes the first calls with their results. Returns false if there was none.</summary>
    public bool Answer(ReadOnlySpan<byte> results, MachineCalls calls)
    {
        var before = _answered;
        var commands = _bytes.WrittenSpan[(MachineRequest.Bytes + _answeredBytes)..];
        while (
            MachineRequest.TryReadItem(ref results, out var reply, out var status)
            && MachineRequest.TryReadItem(ref commands, out var sent, out _)
        )
        {
            _answeredBytes += MachineRequest.ItemBytes + sent.Length;
            var call = _calls[_answered++];
            if (status == MachineStatus.Ok)
            {
                call.Complete(reply);
            }
            else
            {
                call.Fail(calls.Failure(status, reply));
            }
        }

        return _answered > before;
    }

    /// <summary>Fails the calls that have no result.</summary>
    public void Fail(Exception failure)
    {
        while (!IsDone)
        {
            _calls[_answered++].Fail(failure);
        }
    }

    public void Clear()
    {
        _bytes.ResetWrittenCount();
        _calls.Clear();
        (_answered, _answeredBytes, Trace) = (0, 0, null);
    }
}
