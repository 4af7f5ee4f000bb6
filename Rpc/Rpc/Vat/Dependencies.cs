using Wetware.Rpc.Hooks;

namespace Wetware.Rpc.Vat;

/// <summary>Keeps a finished call running while later calls of the peer need its results. Runs under the connection's lock.</summary>
/// <remarks>
/// The peer calls <c>open()</c>, calls <c>read()</c> on the file that it will return, and sends Finish for <c>open</c>, because it wants
/// only the answer of <c>read</c>. So <c>open</c> goes on. It is canceled only if the peer sends Finish for <c>read</c> too.
/// </remarks>
internal static class Dependencies
{
    /// <summary>Records that a call refers to the results of an earlier one.</summary>
    public static void Add(IncomingCall call, IncomingCall earlier)
    {
        if (!earlier.IsReturned && !ReferenceEquals(earlier, call))
        {
            var dependents = earlier.Dependents ??= new Dependents();
            dependents.Count++;
            (call.Needs ??= []).Add(dependents);
        }
    }

    /// <summary>Takes over a call that the peer has finished before its Return, if other calls need it.</summary>
    public static bool TryKeep(IncomingCall call)
    {
        if (call.Dependents is not { Count: > 0 } dependents)
        {
            return false;
        }

        dependents.Finished = call;
        return true;
    }

    /// <summary>Called when a call has an outcome. Gives it up, if it was only kept for other calls.</summary>
    public static void Ended(IncomingCall call, List<Effect> effects)
    {
        if (call.Dependents is { Finished: not null } dependents)
        {
            dependents.Finished = null;
            Forget(call, effects);
        }
    }

    /// <summary>Gives up a call that has left the answer table, and cancels the calls that were kept only for it.</summary>
    public static void Forget(IncomingCall call, List<Effect> effects)
    {
        // A list of work instead of recursion, because the peer decides how long a chain of calls is.
        var needs = call.Needs;
        call.Needs = null;
        effects.Add(new Effect(EffectKind.Forget, call));
        for (var i = 0; i < needs?.Count; i++)
        {
            if (--needs[i].Count == 0 && needs[i].Finished is { } unwanted)
            {
                needs[i].Finished = null;
                needs.AddRange(unwanted.Needs ?? []);
                unwanted.Needs = null;
                effects.Add(new Effect(EffectKind.Cancel, unwanted));
                effects.Add(new Effect(EffectKind.Forget, unwanted));
            }
        }
    }
}
