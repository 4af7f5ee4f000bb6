using Wetware.Capnp;
using Wetware.Protocol.Health;

namespace Wetware.Protocol.Changes;

/// <summary>Encodes and decodes assessments.</summary>
internal static class EffectCodec
{
    /// <param name="create">Creates the list in the message, with the given length.</param>
    /// <param name="assessment">The effects.</param>
    public static void Write(Func<int, StructListBuilder<Wire.ChangeEffect.Builder>> create, Assessment assessment)
    {
        var list = create(assessment.Effects.Count);
        foreach (var (i, effect) in assessment.Effects.Index())
        {
            var wire = list[i];
            wire.Kind = (ushort)effect.Kind;
            wire.Severity = (byte)effect.Severity;
            wire.SetSubject(effect.Subject);
            wire.SetMessage(effect.Message);
            wire.SetRemedy(effect.Remedy);
        }
    }

    public static Assessment Read(StructListReader<Wire.ChangeEffect.Reader> list)
    {
        var effects = new List<Effect>();
        foreach (var wire in list)
        {
            var kind = Enum.IsDefined((EffectKind)wire.Kind) ? (EffectKind)wire.Kind : EffectKind.Unchecked;
            var severity = (ConditionSeverity)Math.Min(wire.Severity, (byte)ConditionSeverity.Critical);
            effects.Add(new(kind, severity, wire.Subject.ToString(), wire.Message.ToString()) { Remedy = wire.Remedy.ToString() });
        }

        return new(effects);
    }
}
