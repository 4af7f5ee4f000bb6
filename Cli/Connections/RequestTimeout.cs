using System.Runtime.CompilerServices;
using Wetware.Cli.ConsoleIO;
using Wetware.Core;

namespace Wetware.Cli.Connections;

/// <summary>Applies the command's timeout to a request, because a connected node may hang or have no quorum.</summary>
internal static class RequestTimeout
{
    /// <exception cref="WetwareException">The node did not answer in time, or refused the call.</exception>
    public static async Task<T> WithinAsync<T>(TimeSpan timeout, Func<CancellationToken, Task<T>> ask, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        using var notice = WaitNotice.Begin("the node to answer", timeout);
        limit.CancelAfter(timeout);
        try
        {
            return await ask(limit.Token).ConfigureAwait(false);
        }
        catch (Exception failure) when (limit.IsCancellationRequested && failure is WetwareException or OperationCanceledException)
        {
            throw Late(timeout, failure, cancellationToken);
        }
        catch (TimeoutException failure)
        {
            throw Late(timeout, failure, cancellationToken);
        }
    }

    /// <summary>Applies the timeout to a request that returns no result.</summary>
    public static Task WithinAsync(TimeSpan timeout, Func<CancellationToken, Task> ask, CancellationToken cancellationToken) =>
        WithinAsync(
            timeout,
            async limit =>
            {
                await ask(limit).ConfigureAwait(false);
                return true;
            },
            cancellationToken
        );

    /// <summary>Applies the timeout to each item of a streamed answer.</summary>
    /// <exception cref="WetwareException">The node did not answer in time, or refused the call.</exception>
    public static async IAsyncEnumerable<T> WithinAsync<T>(
        TimeSpan timeout,
        Func<CancellationToken, IAsyncEnumerable<T>> ask,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var items = ask(limit.Token).GetAsyncEnumerator(limit.Token);
        await using (items.ConfigureAwait(false))
        {
            while (true)
            {
                limit.CancelAfter(timeout);
                try
                {
                    using var notice = WaitNotice.Begin("the node to answer", timeout);
                    if (!await items.MoveNextAsync().ConfigureAwait(false))
                    {
                        yield break;
                    }
                }
                catch (Exception failure) when (limit.IsCancellationRequested && failure is WetwareException or OperationCanceledException)
                {
                    throw Late(timeout, failure, cancellationToken);
                }

                // Stop the timeout while the caller processes the item.
                limit.CancelAfter(Timeout.InfiniteTimeSpan);
                yield return items.Current;
            }
        }
    }

    private static WetwareException Late(TimeSpan timeout, Exception failure, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        return new WetwareException(
            FailureReason.OutcomeUnknown,
            $"the node did not answer within {timeout.TotalSeconds:0.###} s; it cannot without a majority of its voters (see 'ww status'), "
                + "or of the placement group that was asked (see 'ww group ls')",
            failure
        );
    }
}
