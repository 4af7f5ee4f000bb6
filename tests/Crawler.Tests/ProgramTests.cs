using Wetware.Crawler.Tests.Programs;
using Wetware.Protocol.Queues;
using Wetware.Testing;

namespace Wetware.Crawler.Tests;

/// <summary>Every URL has exactly one result, whatever fails.</summary>
public class ProgramTests
{
    [Fact]
    [Long]
    public void Every_linked_page_has_one_result_despite_crashes_and_losses() =>
        Property.Check(new CrawlPrograms(site => new CrawlRun(site)), cases: 300, steps: 60);

    [Fact]
    public void A_worker_that_acks_a_url_before_it_stores_the_result_is_found_in_a_few_steps() =>
        // Leases a URL, fetches it, and dies between the two commands.
        Property.Finds(new CrawlPrograms(site => new HastyCrawl(site)), stepsMax: 6);

    private sealed class HastyCrawl(Site site) : CrawlRun(site)
    {
        protected override QueueCommand[] Commands(CrawlDecision decision) =>
            [
                QueueCommand.Transact([.. decision.Command.Operations.Take(2)]),
                QueueCommand.Transact([.. decision.Command.Operations.Skip(2)]),
            ];
    }
}
