using System.Diagnostics.CodeAnalysis;
using System.Text;
using Wetware.Client;
using Wetware.Core;

namespace Wetware.Orleans;

/// <summary>
/// The replicated keys of one Orleans service id. Each call has a timeout, and fails with an exception that Orleans can serialize.
/// </summary>
internal sealed class KeyStore
{
    private const int PrefixBytesMax = 128;

    private readonly WetwareSession _session;
    private readonly GroupId _group;
    private TimeSpan _timeout;

    public KeyStore(WetwareSession session, WetwareOrleansOptions options, string serviceId)
    {
        if (string.IsNullOrEmpty(options.Prefix) || Encoding.UTF8.GetByteCount(options.Prefix) > PrefixBytesMax)
        {
            throw new WetwareOptionsException($"WetwareOrleansOptions.Prefix must have 1 to {PrefixBytesMax} bytes");
        }

        if (options.Timeout <= TimeSpan.Zero || options.Timeout > TimeSpan.FromHours(1))
        {
            throw new WetwareOptionsException(
                $"WetwareOrleansOptions.Timeout is {options.Timeout}; it must be above zero, and at most an hour"
            );
        }

        _session = session;
        _group = options.Group;
        _timeout = options.Timeout;
        Root = $"{options.Prefix}{KeySegment.Of(serviceId)}/";
    }

    /// <summary>The prefix that all keys of the service share.</summary>
    public string Root { get; }

    private KeyClient Keys => _session.Keys.In(_group);

    /// <summary>
    /// Waits until the cluster answers a read. It uses the session's retry time instead of this store's timeout, because the other nodes
    /// may still be starting.
    /// </summary>
    public Task AwaitQuorumAsync(CancellationToken stop) => Keys.GetAsync(Root, stop);

    /// <summary>Lowers the timeout of later calls.</summary>
    public void LimitTimeout(TimeSpan limit) => _timeout = limit < _timeout ? limit : _timeout;

    public Task<IReadOnlyList<ulong>> GetLineageAsync(CancellationToken stop) => RunAsync(Root, _session.GetLineageAsync, stop);

    public Task<KeyEntry?> GetAsync(string key, CancellationToken stop) => RunAsync(key, token => Keys.GetAsync(key, token), stop);

    public Task<List<KeyEntry>> ListAsync(string prefix, CancellationToken stop) =>
        RunAsync(prefix, token => Keys.ListAsync(prefix, token).ToListAsync(token).AsTask(), stop);

    /// <summary>Returns the new revision, or 0 if the key does not have the expected one.</summary>
    public Task<ulong> TryPutAsync(string key, ReadOnlyMemory<byte> value, ulong? expected, CancellationToken stop) =>
        RunAsync(key, token => Keys.PutAsync(key, value, new PutOptions { ExpectedRevision = expected }, token), stop);

    /// <summary>Commits changes if a key has the expected revision, and returns whether all conditions held.</summary>
    public async Task<bool> TryCommitAsync(string key, ulong expected, Action<QueueTransaction> change, CancellationToken stop) =>
        await TryReviseAsync(key, expected, change, stop).ConfigureAwait(false) is not null;

    /// <summary>
    /// Commits changes if a key has the expected revision. Returns the new revision, or null if a condition did not hold.
    /// </summary>
    public Task<ulong?> TryReviseAsync(string key, ulong expected, Action<QueueTransaction> change, CancellationToken stop) =>
        RunAsync<ulong?>(
            key,
            async token =>
            {
                var transaction = _session.Queues.Transaction(_group).Expect(key, expected);
                change(transaction);
                return (await transaction.CommitWithRevisionAsync(token).ConfigureAwait(false)).Revision;
            },
            stop
        );

    public Task<bool> TryDeleteAsync(string key, ulong expected, CancellationToken stop) =>
        TryCommitAsync(key, expected, change => change.Delete(key), stop);

    public async Task DeleteAllAsync(string prefix, CancellationToken stop)
    {
        foreach (var entry in await ListAsync(prefix, stop).ConfigureAwait(false))
        {
            await RunAsync(entry.Key, token => Keys.DeleteAsync(entry.Key, cancellationToken: token), stop).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Converts a failure to an Orleans exception. The result has no inner exception, because the caller of a grain need not have Wetware's
    /// types.
    /// </summary>
    private static OrleansException Explain(string key, WetwareException failure) =>
        new($"Wetware key '{key}': {failure.Message} ({failure.Reason})");

    /// <summary>
    /// Runs a call with the timeout. If a key does not have the expected revision, it returns the default value of <c>T</c>. Its exceptions
    /// have no inner exception, which could be of a Wetware type that Orleans cannot serialize.
    /// </summary>
    [SuppressMessage("Design", "MA0054", Justification = "Orleans cannot serialize an inner exception of Wetware.")]
    private async Task<T> RunAsync<T>(string key, Func<CancellationToken, Task<T>> call, CancellationToken stop)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(_timeout);
        try
        {
            return await call(limit.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException late) when (!stop.IsCancellationRequested)
        {
            var why = late.InnerException is { } cause ? $" ({cause.Message})" : "";
            throw new TimeoutException($"no Wetware quorum answered within {_timeout} for '{key}'{why}; a write may still take effect");
        }
        catch (OperationCanceledException cancelled)
        {
            throw new OperationCanceledException(cancelled.Message, stop);
        }
        catch (WetwareException failure) when (failure.Reason == FailureReason.Conflict)
        {
            return default!;
        }
        catch (WetwareException failure)
        {
            throw Explain(key, failure);
        }
        catch (Exception failure) when (failure.InnerException is not null)
        {
            throw new OrleansException($"Wetware key '{key}': {failure.Message} ({failure.GetType().Name})");
        }
    }
}
