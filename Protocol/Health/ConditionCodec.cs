using System.Collections.Immutable;
using Wetware.Capnp;

namespace Wetware.Protocol.Health;

/// <summary>Encodes and decodes health conditions.</summary>
internal static class ConditionCodec
{
    /// <summary>
    /// The most characters of a condition's message that are sent. The message can quote an exception of the application.
    /// </summary>
    private const int MessageCharsMax = 2_000;

    public static void Write(StructListBuilder<Wire.HealthCondition.Builder> list, IReadOnlyList<HealthCondition> conditions)
    {
        for (var i = 0; i < conditions.Count; i++)
        {
            var (wire, condition) = (list[i], conditions[i]);
            wire.Kind = (ushort)condition.Kind;
            wire.Severity = (byte)condition.Severity;
            wire.Group = condition.Subject.Group.Value;
            wire.Replica = condition.Replica.Value;
            wire.SetMessage(condition.Message.AsSpan(0, Math.Min(condition.Message.Length, MessageCharsMax)));
            wire.SetRemedy(condition.Remedy);
            if (condition.Subject.Name is { } name)
            {
                wire.SetName(name);
            }
        }
    }

    public static ImmutableArray<HealthCondition> Read(StructListReader<Wire.HealthCondition.Reader> list)
    {
        var conditions = ImmutableArray.CreateBuilder<HealthCondition>();
        foreach (var wire in list)
        {
            var kind = Enum.IsDefined((ConditionKind)wire.Kind) ? (ConditionKind)wire.Kind : ConditionKind.Unknown;
            conditions.Add(
                new(kind, new(new(wire.Group), wire.HasName ? wire.Name.ToString() : null), wire.Message.ToString())
                {
                    Severity = (ConditionSeverity)Math.Min(wire.Severity, (byte)ConditionSeverity.Critical),
                    Remedy = wire.Remedy.ToString(),
                    Replica = new(wire.Replica),
                }
            );
        }

        return conditions.ToImmutable();
    }
}
