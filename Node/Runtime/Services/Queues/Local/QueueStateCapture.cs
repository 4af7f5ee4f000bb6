using System.Buffers;
using Wetware.Host.Consensus.StateMachines;
using Wetware.Queue;

namespace Wetware.Host.Services.Queues.Local;

/// <summary>The queue state of a group at one moment, for a snapshot.</summary>
internal sealed class QueueStateCapture(QueueCapture capture) : IStateCapture
{
    public void WriteTo(IBufferWriter<byte> output) => capture.Write(output);

    public void Dispose() => capture.Release();
}
