using System.IO.Pipelines;

namespace Wetware.Fuzz.EndToEnd.Trials.Stubs;

/// <summary>
/// One end of a connection, whose process can freeze for good. While frozen, it discards all input, but still notices when the connection
/// closes.
/// </summary>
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
