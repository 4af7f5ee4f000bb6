namespace Wetware.Linearizability.Races;

/// <summary>Two threads are about to use something that is not known to be thread-safe, and one of them changes it.</summary>
internal sealed class DataRaceException(params Access[] accesses) : Exception(Describe(accesses))
{
    public Access[] Accesses => accesses;

    private static string Describe(Access[] accesses) =>
        accesses[0] switch
        {
            { Target: string outside } => $"two threads use {outside} at the same time, and no schedule can switch inside their calls",
            var one when Array.Exists(accesses, static access => access.IsUncertain) =>
                $"possible data race: a thread changes one {one.TargetName} that the call of another thread can reach",
            { Extent: not null } => "data race: two threads use the same elements of an array or a span at the same time",
            { Gap: GapKinds.None } one => $"data race: two threads use one {one.TargetName} at the same time, and it is not thread-safe",
            var one => $"two threads use one {one.TargetName} at the same time, and its code is not rewritten",
        };
}
