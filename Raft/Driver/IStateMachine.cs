using System.Buffers;

namespace Wetware.Raft.Driver;

/// <summary>
/// The state that a <see cref="RaftMember"/> replicates. The member calls one method at a time, and runs no read meanwhile, so the state
/// needs no lock. An exception from any method stops the member. Its folder keeps all data.
/// </summary>
public interface IStateMachine
{
    /// <summary>
    /// Carries out a committed command. It must give the same result on every member, so it must not read a clock or draw a random number.
    /// Answer an invalid command in the reply: an exception would stop every member, and again at each start.
    /// </summary>
    /// <param name="command">The proposed bytes. They are valid only during the call.</param>
    /// <param name="reply">Takes the result for the proposer. It, and its memory, are valid only during the call.</param>
    void Apply(ReadOnlySpan<byte> command, IBufferWriter<byte> reply);

    /// <summary>Writes the whole state. Commands and reads on this member wait meanwhile, but it goes on voting and storing entries. The members take turns.</summary>
    void Save(Stream output);

    /// <summary>
    /// Replaces the whole state by one that <see cref="Save"/> has written on any member. It can be called at any time, so it must first
    /// clear what the machine holds.
    /// </summary>
    void Load(Stream input);
}
