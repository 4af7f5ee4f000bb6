using System.Buffers;

namespace Wetware.Host.Consensus.StateMachines;

/// <summary>
/// The whole replicated state at one moment. Further commands can be applied while the capture is written, unless <c>BlocksCommands</c> is
/// true. Afterwards, the capture must be disposed on the thread that applies commands.
/// </summary>
internal interface IStateCapture : IDisposable
{
    /// <summary>Whether commands wait until the state is written, which must therefore begin at once.</summary>
    bool BlocksCommands => false;

    /// <summary>Writes the state. Can be called on any thread.</summary>
    void WriteTo(IBufferWriter<byte> output);
}
