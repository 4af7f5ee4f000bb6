using Wetware.Core.Files;
using Wetware.Host.Services.Processes;

namespace Wetware.Host.Services.Detached;

/// <summary>
/// The output of a process that has no reader. Only its last bytes are kept, in two buffers: one for this process, and one for the detached
/// program's instance, which spans restarts.
/// </summary>
internal sealed class TailStream(OutputTail instance, OutputTail process) : SequentialStream(FileAccess.Write)
{
    public override void Write(ReadOnlySpan<byte> buffer)
    {
        instance.Add(buffer);
        process.Add(buffer);
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        Write(buffer.Span);
        return ValueTask.CompletedTask;
    }

    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
