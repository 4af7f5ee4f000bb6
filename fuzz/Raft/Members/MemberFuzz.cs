using Wetware.Core;
using Wetware.Fuzz.Log;

namespace Wetware.Fuzz.Raft.Members;

/// <summary>Tries members without a node around them, in the states that a short run of a cluster rarely reaches.</summary>
internal static class MemberFuzz
{
    private const int Rounds = 10;

    /// <summary>The number of voter trials per round. Each checks only one decision, while the other trials check dozens.</summary>
    private const int VotersPerRound = 10;

    /// <summary>Returns the failure, or null.</summary>
    public static string? Try(ulong seed)
    {
        var random = new Prng(seed);
        try
        {
            var rollbacks = new Prng(~seed);
            for (var round = 0; round < Rounds * VotersPerRound; round++)
            {
                new RollbackTrial(rollbacks.Next()).Run();
            }

            for (var round = 0; round < Rounds; round++)
            {
                new CoreLogTrial(random.Next()).Run();
                new ChangeTrial(random.Next()).Run();
                new LeaderTrial(random.Next()).Run();
                for (var voter = 0; voter < VotersPerRound; voter++)
                {
                    new VoterTrial(random.Next()).Run();
                }
            }

            new BufferTrial(random.Next()).Run();
            for (var round = 0; round < 3 * Rounds; round++)
            {
                new LockstepTrial(random.Next()).Run();
            }

            new InputTrial(random.Next()).Run();
            return null;
        }
        catch (TrialFailure failure)
        {
            return failure.Message;
        }
    }
}
