namespace Wetware.Linearizability.Sequential;

/// <summary>Disposes of instances on real threads. A lock that the generated calls have left taken may never finish its disposal.</summary>
internal sealed class RealDisposal
{
    /// <summary>After one disposal has taken this long, none is waited for.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(2);

    public Gap? Gap { get; private set; }

    public void DisposeOf(object? system)
    {
        if (system is not IAsyncDisposable disposable)
        {
            (system as IDisposable)?.Dispose();
            return;
        }

        var disposal = disposable.DisposeAsync().AsTask();
        if (Task.WaitAny([disposal], Gap is null ? s_patience : TimeSpan.Zero) < 0)
        {
            Gap = Gap.OfDisposal;
            return;
        }

        disposal.GetAwaiter().GetResult();
    }
}
