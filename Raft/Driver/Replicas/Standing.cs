using Wetware.Core;
using Wetware.Raft.Driver.Wire;

namespace Wetware.Raft.Driver.Replicas;

/// <summary>What a member says of its state in each greeting.</summary>
/// <param name="Applied">Its last applied entry. Its roster is at least as new.</param>
/// <param name="Saved">The index of its latest snapshot.</param>
/// <param name="Save">Whether it takes a snapshot.</param>
internal readonly record struct Standing(LogIndex Applied, LogIndex Saved, SaveStage Save)
{
    public static Standing Read(ref FieldReader fields)
    {
        var standing = new Standing(new(fields.Bounded()), new(fields.Bounded()), (SaveStage)fields.Byte());
        FieldReader.Require(standing.Save <= SaveStage.Running, "an unknown stage of a snapshot");
        return standing;
    }

    public void Write(FieldWriter output) => output.Number(Applied.Value).Number(Saved.Value).Byte((byte)Save);
}
