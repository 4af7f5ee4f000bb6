namespace Wetware.Protocol.Health;

/// <summary>What a <see cref="HealthCondition"/> means for rollouts and traffic. A greater value is worse.</summary>
public enum ConditionSeverity
{
    /// <summary>The node is healthy.</summary>
    Info = 0,

    /// <summary>The node works, but an operator should look at it.</summary>
    Warning = 1,

    /// <summary>A replica or a job does not work, so a rollout must wait. The node can take traffic.</summary>
    Error = 2,

    /// <summary>The node cannot serve, and should get no traffic.</summary>
    Critical = 3,
}
