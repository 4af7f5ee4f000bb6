using System.IO.Pipelines;

namespace Wetware.Fuzz.EndToEnd.Trials.Stubs;

/// <summary>The end of a connection at a process that can freeze for good. It then reads nothing, but notices the end.</summary>
internal sealed class FreezingPipe(PipeReader input, PipeWriter output, Func<bool> isFrozen) : PipeReader, IDuplexPipe
{
    public PipeReader Input => this;

    public PipeWriter Output => output;

    public override async ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
    {
        var read = await input.ReadAsync(cancellationToken);
        while (isFrozen() && read is { IsCompleted: false, IsCanceled: false })
        {
            input.AdvanceTo(read.Buffer.End);
            read = await input.ReadAsync(cancellationToken);
        }

        return read;
    }

    public override bool TryRead(out ReadResult result)
    {
        result = default;
        return false;
    }

    public override void AdvanceTo(SequencePosition consumed) => input.AdvanceTo(consumed);

    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined) => input.AdvanceTo(consumed, examined);

    public override void CancelPendingRead() => input.CancelPendingRead();

    public override void Complete(Exception? exception = null) => input.Complete(exception);
}
