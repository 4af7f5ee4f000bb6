using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Wetware.Core;

namespace Wetware.Client.Hosting;

/// <summary>
/// Gives a recurring publish (a message that the cluster publishes on a schedule) this build's definition, unless the declaration of a
/// later build of the application has replaced it. Not safe for concurrent use.
/// </summary>
internal sealed class RecurringDeclaration(RecurringPublish definition, WetwareSession session, ILogger logger)
{
    public const string Prefix = "declarations/recurring/";

    private readonly DeclarationKeeper _keeper = new(
        Prefix + definition.Name,
        $"recurring publish '{definition.Name}'",
        new(StringComparer.Ordinal) { ["sha256"] = HashOf(definition) },
        session.Keys,
        logger
    );
    private bool _hasExisted;

    /// <summary>Checks what only a node can validate, such as a cron expression. A host with a node has this service.</summary>
    /// <exception cref="WetwareException">The definition is invalid.</exception>
    public delegate void ScheduleCheck(RecurringPublish definition);

    /// <summary>
    /// Applies the declaration. The recurring publish is created only on the first call, so one that an operator has removed stays removed
    /// until an instance of the application starts.
    /// </summary>
    /// <exception cref="WetwareException">The definition is invalid, or the cluster has refused or not answered.</exception>
    public async Task ReconcileAsync(CancellationToken stop)
    {
        if (!_hasExisted && await session.Recurring.GetAsync(definition.Name, stop).ConfigureAwait(false) is null)
        {
            await SetAsync([]).ConfigureAwait(false);
            _keeper.HasCreated = true;
        }

        _hasExisted = true;
        try
        {
            // Setting the definition is also its check: only a node can validate it.
            await _keeper
                .ReconcileAsync(_ => Task.FromResult(definition.Queue), check: SetAsync, apply: SetAsync, stop)
                .ConfigureAwait(false);
        }
        catch (WetwareException failure) when (failure.Reason == FailureReason.Denied)
        {
            // A missing right is no error if the recurring publish already has this definition.
            var actual = await session.Recurring.GetAsync(definition.Name, stop).ConfigureAwait(false);
            if (actual is null || HashOf(WithoutEnums(actual.Definition)) != HashOf(WithoutEnums(definition)))
            {
                throw;
            }
        }

        Task SetAsync(string[] _) => session.Recurring.SetAsync(definition, stop);
    }

    private static RecurringPublish WithoutEnums(RecurringPublish definition) =>
        definition with
        {
            Headers = Protocol.Queues.EnumHeader.Without(definition.Headers),
        };

    private static string HashOf(RecurringPublish definition) =>
        Convert.ToHexStringLower(SHA256.HashData(RecurringCodec.Encode(new() { Definition = definition })));

    /// <summary>A marker in the host's services which records that a recurring publish with this name is already declared.</summary>
    public sealed record Declared(string Name);
}
