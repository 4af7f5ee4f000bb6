namespace Wetware.Protocol.Machines;

/// <summary>
/// Lets an <see cref="IReplicatedMachine"/> refuse a command before it enters the log. The log keeps the decision, so it is the same on all
/// replicas and in all replays, whatever build they run.
/// </summary>
public interface ICommandValidator
{
    /// <summary>Checks that a command can be read. Called on any thread while the machine runs, so it must not use the state.</summary>
    /// <param name="command">Whatever a client has sent. Valid during the call.</param>
    /// <param name="version">The version that the client has given it; by default 1.</param>
    /// <returns>
    /// The first version of the machine that understands the command. The command is refused until the machine's replicas have switched to
    /// that version.
    /// </returns>
    /// <exception cref="Exception">Any exception fails only this call.</exception>
    int Validate(ReadOnlySpan<byte> command, int version);
}
