using System.Buffers;

namespace Wetware.Host.Consensus.StateMachines;

/// <summary>
/// The whole state of a state machine at one moment. The machine can keep applying commands meanwhile. Must be disposed on the machine's
/// thread after it was written.
/// </summary>
internal interface IStateCapture : IDisposable
{
    /// <summary>Whether commands wait until the state is written, which must therefore begin at once.</summary>
    bool BlocksCommands => false;

    /// <summary>Writes the state. Can be called on any thread.</summary>
    void WriteTo(IBufferWriter<byte> output);
}
