using Wetware.AspNetCore.Api.Pipeline;
using Wetware.Client;
using Wetware.Core;
using Wetware.Protocol;

namespace Wetware.AspNetCore.Api.Earlier;

/// <summary>
/// Chooses between the current protocol for idempotency keys and those of releases 0.3 and 0.4, which this folder keeps. The old protocols
/// are needed until an upgrade is finalized, which raises the cluster level (the version of the replicated behaviour). Before that, a
/// command may be unable to record its own reply, and a retry can reach a node of an earlier release. Afterwards, the old protocols only
/// answer retries whose records they have written.
/// </summary>
internal static class IdempotencyLevels
{
    /// <param name="call">The request.</param>
    /// <param name="serve">Serves the request with the current protocol. It receives the idempotency key, or null if there is none.</param>
    /// <param name="serveEarlier">Serves the request with the protocol of an earlier release.</param>
    /// <param name="level">The lowest cluster level at which the request's commands accept an idempotency key.</param>
    public static async Task<Reply> ChooseAsync(
        ApiCall call,
        Func<string?, Task<Reply>> serve,
        Func<IdempotencyRecord, Task<Reply>> serveEarlier,
        int level = FeatureLevel.IdempotencyKeys
    )
    {
        if (call.IdempotencyKey is not { } key)
        {
            return await serve(null);
        }

        var isFinalized = await call.Account.HasLevelAsync(level);
        try
        {
            if (isFinalized)
            {
                return await serve(key);
            }
        }
        catch (KeyReusedException reused)
        {
            // The key may only look reused, because its record has the format of an earlier release. These reads throw the same exception
            // if the record belongs to a different request. Otherwise, the earlier protocol serves the request below.
            foreach (var group in (await call.Account.FormerGroups.OfAsync(reused.Place, call.Stop)).Append(reused.Place.Group))
            {
                await IdempotencyRecord.Of(call)!.ReadAsync(group);
            }
        }
        catch (WetwareException failure) when (failure.Reason == FailureReason.Unsupported)
        {
            // The required cluster level has not reached the request's shard yet.
        }

        try
        {
            return await serveEarlier(IdempotencyRecord.Of(call)!);
        }
        catch (KeyReusedException) when (!isFinalized)
        {
            if (!await call.Account.HasLevelAsync(level))
            {
                throw;
            }

            // The first attempt ran on a node that already had the new cluster level, which this node has only just reached.
            return await serve(key);
        }
    }
}
