using Wetware.Capnp;
using Wetware.Protocol;
using Wetware.Protocol.Machines;
using Wire = Wetware.Protocol.Queues.Generated;

namespace Wetware.Queue.Applications;

/// <summary>
/// Translates the command by which <c>QueueMachine</c> learns the date (the time on the members' system clocks) into a log entry for the
/// application's state machine, which needs the date too.
/// </summary>
internal static class DateEntry
{
    /// <summary>No command that sets the date is longer, so longer commands are not parsed.</summary>
    private const int CommandBytesMax = 256;

    /// <summary>Returns the application's log entry for a command of <c>QueueMachine</c>; null if the command sets no date.</summary>
    public static byte[]? From(ReadOnlySpan<byte> command)
    {
        if (command.Length > CommandBytesMax)
        {
            return null;
        }

        var copy = PooledBuffer.Rent();
        try
        {
            using var message = new ScratchReader(copy.Set(command));
            return
                message.GetRoot<Wire.Command.Reader>() is { Which: Wire.Command.Which.SetDate, Account: 0, SetDate.Date: > 0 and var date }
                ? MachineRequests.SetDate(date).Encode()
                : null;
        }
        catch (DecodeException)
        {
            return null;
        }
        finally
        {
            copy.Return();
        }
    }
}
