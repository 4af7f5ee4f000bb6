using Microsoft.Extensions.Logging.Abstractions;
using Wetware.Client;
using Wetware.Core;
using Wetware.Core.Identity;
using Wetware.Core.Threading;
using Wetware.Host.Platform.Loops;
using Wetware.Membership.Boot;

namespace Wetware.Host.Membership.Boot;

/// <summary>Discovers a node for a client. It sends discovery requests, and does not answer those of others.</summary>
public static class BootFinder
{
    /// <summary>
    /// Searches all targets until a node answers. If a target is a node's fixed address, returns the fixed addresses without a search.
    /// </summary>
    /// <param name="targets">The places to search, in the syntax of <see cref="BootTarget"/>.</param>
    /// <param name="client">The identity of the client, its cluster, and the timeout of the search.</param>
    /// <param name="cancellationToken">Cancels the search.</param>
    /// <returns>The addresses to dial, at least one. Each ends in a peer id.</returns>
    /// <exception cref="WetwareOptionsException">A target is malformed.</exception>
    /// <exception cref="WetwareException">No node answered, or a target cannot be searched.</exception>
    public static async Task<IReadOnlyList<string>> FindAsync(
        IReadOnlyList<string> targets,
        WetwareClientOptions client,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(targets);
        ArgumentNullException.ThrowIfNull(client);
        var loop = new BootLoop(
            client.LoadKey(),
            client.Namespace,
            (ulong)TimeProvider.System.GetTimestamp(),
            IAdmission.Open,
            new JobSupervisor(NullLogger.Instance, TimeProvider.System),
            NullLogger.Instance
        );
        await using (loop.ConfigureAwait(false))
        {
            foreach (var text in targets)
            {
                loop.Add(Parse(text), answers: false);
            }

            if (loop.Told.Count == 0)
            {
                loop.Start(static () => true);
                await WaitAsync(loop, targets, client.Namespace, client.Timeout, cancellationToken).ConfigureAwait(false);
            }

            return [.. loop.Told.Concat(loop.Found).Select(address => address.ToString())];
        }
    }

    /// <summary>Parses a place to search.</summary>
    /// <exception cref="WetwareOptionsException">It is malformed.</exception>
    internal static BootTarget Parse(string target) =>
        BootTarget.TryParse(target, out var parsed, out var error) ? parsed : throw new WetwareOptionsException($"'{target}': {error}");

    private static async Task WaitAsync(
        BootLoop loop,
        IReadOnlyList<string> targets,
        string ns,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        using var limit = cancellationToken.WithTimeout(timeout);
        try
        {
            await loop.MeetAsync(limit.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException failure) when (!cancellationToken.IsCancellationRequested)
        {
            throw new WetwareException(
                $"no node of namespace '{ns}' answered within {timeout.TotalSeconds:0.#} s at {string.Join(", ", targets)}",
                failure
            );
        }
    }
}
