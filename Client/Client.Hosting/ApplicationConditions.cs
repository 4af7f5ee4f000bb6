using System.Collections.Immutable;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Wetware.Protocol.Health;

namespace Wetware.Client.Hosting;

/// <summary>The health conditions of a .NET host's consumers, singletons and declared queues. Safe for concurrent use.</summary>
/// <remarks>
/// A fault stops a rollout only if the failing part has never worked in this instance (copy) of the application, and the instance is new.
/// Suppose that a database fails after a week, and the singleton throws in each instance in turn. The build is not the cause, and if no
/// instance were ready, none would get traffic.
/// </remarks>
internal sealed class ApplicationConditions
{
    /// <summary>How long an instance of the application counts as new.</summary>
    private static readonly TimeSpan s_newMax = TimeSpan.FromMinutes(10);

    private readonly long _createdAt = TimeProvider.System.GetTimestamp();
    private ImmutableArray<Func<IEnumerable<HealthCondition?>>> _sources = [];

    public bool IsNew => TimeProvider.System.GetElapsedTime(_createdAt) < s_newMax;

    public static void AddTo(IServiceCollection services) => services.TryAddSingleton(static _ => new ApplicationConditions());

    /// <summary>The condition of a part that is not known to work yet.</summary>
    public static HealthCondition Starting(string name, string part) =>
        new(ConditionKind.NotRunning, new(default, name), $"{part} is starting")
        {
            Severity = ConditionSeverity.Error,
            StopsRollout = true,
        };

    /// <summary>Adds a function that reports a condition. It must not block.</summary>
    public void Add(Func<HealthCondition?> source) => AddMany(() => [source()]);

    /// <summary>Adds a function that reports any number of conditions. It must not block.</summary>
    public void AddMany(Func<IEnumerable<HealthCondition?>> source) =>
        ImmutableInterlocked.Update(ref _sources, sources => sources.Add(source));

    public IEnumerable<HealthCondition> Read() => _sources.SelectMany(static source => source()).OfType<HealthCondition>();
}
