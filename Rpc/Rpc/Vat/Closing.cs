using Wetware.Core;
using Wetware.Rpc.Hooks;

namespace Wetware.Rpc.Vat;

/// <summary>
/// Ends the protocol on a connection: fails every call and promise that depends on the connection, and releases every reference. Runs under
/// the connection's lock.
/// </summary>
internal static class Closing
{
    /// <summary>
    /// Empties the connection's tables, and adds the resulting failures and releases to <c>effects</c>, to be run outside the lock.
    /// </summary>
    public static void Collect(Tables tables, RpcException error, List<Effect> effects)
    {
        Questions(tables, error, effects);
        foreach (var call in tables.Answers.TakeAll())
        {
            call.IsForgotten = true;
            effects.Add(new Effect(EffectKind.Cancel, call));
            Dependencies.Forget(call, effects);
        }

        foreach (var import in tables.Imports.TakeAll())
        {
            import.References = 0;
            Break(import, error, effects);
        }

        Exports(tables, effects);
        Embargoes(tables, error, effects);
        tables.EarlyDropped.Clear();
        Invariant.Check(tables.IsEmpty);
    }

    private static void Questions(Tables tables, RpcException error, List<Effect> effects)
    {
        for (uint id = 0; id < tables.Questions.End; id++)
        {
            if (!tables.Questions.TryGet(id, out var question))
            {
                continue;
            }

            foreach (var pipeline in question.Pipelines)
            {
                Break(pipeline, error, effects);
            }

            if (question.Call is { } call)
            {
                effects.Add(new Effect(EffectKind.Fail, call, error));
            }

            tables.Questions.Remove(id);
        }
    }

    private static void Exports(Tables tables, List<Effect> effects)
    {
        for (uint id = 0; id < tables.Exports.End; id++)
        {
            if (tables.Exports.TryGet(id, out var export))
            {
                export.Hook.TellPeerLost(tables.Closed!);
                effects.Add(new Effect(EffectKind.Release, export.Hook));
                tables.Exports.Remove(id);
            }
        }

        tables.ExportIds.Clear();
    }

    private static void Embargoes(Tables tables, RpcException error, List<Effect> effects)
    {
        for (uint id = 0; id < tables.Embargoes.End; id++)
        {
            if (tables.Embargoes.TryGet(id, out var embargo))
            {
                // Earlier calls that were routed through the peer may be lost. Fail the calls that wait behind them, so that they are not
                // delivered out of order.
                effects.Add(new Effect(EffectKind.Settle, embargo.Gate, new BrokenHook(error)));
                effects.Add(new Effect(EffectKind.Release, embargo.Target));
                tables.Embargoes.Remove(id);
            }
        }
    }

    private static void Break(RemoteHook hook, RpcException error, List<Effect> effects)
    {
        // Skip a capability whose last reference is gone: nothing can call it, so it need not be marked as broken.
        if (hook.TryAddReference())
        {
            if (hook.Resolution is null)
            {
                hook.Redirect(new BrokenHook(error));
            }

            effects.Add(new Effect(EffectKind.Announce, hook));
        }
    }
}
