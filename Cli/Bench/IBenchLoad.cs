namespace Wetware.Cli.Bench;

/// <summary>The operations of a load, and the data that they leave in the cluster.</summary>
internal interface IBenchLoad
{
    /// <summary>The rights that it needs, for an error.</summary>
    string Rights { get; }

    Task OpenAsync(CancellationToken stop);

    /// <summary>Performs one operation. Safe for concurrent use.</summary>
    ValueTask CallAsync(CancellationToken stop);

    /// <summary>Checks, after a round, that the cluster has what it has acknowledged, and makes room for the next round.</summary>
    /// <exception cref="InvalidDataException">It has not.</exception>
    Task CheckAsync(TimeSpan timeout, CancellationToken stop);

    /// <summary>Removes all that the load has stored, whichever call has failed or is still running.</summary>
    Task RemoveAsync(CancellationToken stop);
}
