import type { ReactElement } from 'react';
import { Action, filledIn, textIn } from '../actions/action';
import { api } from '../api/api';
import { useVenues, type Position } from '../api/books';
import { closeOutConsent, Options } from '../actions/fields';
import { Stored } from '../actions/stored';
import { startIn } from '../actions/stored-values';
import { isZero } from '../format/figures';
import { Age, Badge, Card, Data, SignedQuantity } from '../frame/parts';
import type { Schemas } from '../api/schemas';
import { DataTable } from '../tables/table';
import { PositionActions } from '../positions/close-position';
import { countText, TRADING_STATES, tradingStateLabel, tradingStateText, type Label } from '../format/words';

type Venue = Schemas['Venue'];

const HEALTH: Readonly<Record<Venue['health'], Label>> = {
  up: { text: 'Up', tone: 'done' },
  down: { text: 'Down', tone: 'warn' },
  unknown: { text: 'Not checked', tone: 'end' },
};

export function Venues(): ReactElement {
  return (
    <Card title="Venues">
      <Data of={useVenues()}>
        {({ venues }) => (
          <DataTable
            name="Venues"
            noun="venue"
            sortKey="sort-venues"
            rows={venues}
            keyOf={({ name }) => name}
            versionOf={({ state, health }) => `${state} ${health}`}
            empty="There is no venue."
            columns={[
              { name: 'Venue', text: ({ name }) => name },
              {
                name: 'State',
                text: ({ state }) => tradingStateText(state),
                cell: ({ state }) => <Badge {...tradingStateLabel(state)} />,
              },
              {
                name: 'Health',
                text: ({ health }) => HEALTH[health].text,
                cell: ({ health }) => <Badge {...HEALTH[health]} />,
              },
              { name: 'Open orders', shortName: 'Orders', text: ({ openOrders }) => String(openOrders) },
              {
                name: 'Oldest check',
                text: oldestCheckText,
                cell: (venue) => <OldestCheck venue={venue} />,
              },
              { name: 'Stop orders', text: ({ stopOrders }) => (stopOrders ? 'yes' : 'no') },
              { name: 'Reason', text: ({ stateReason }) => stateReason ?? '' },
              { name: 'Internal note', text: ({ note }) => note ?? '' },
              {
                name: 'Action',
                text: () => '',
                acts: () => true,
                cell: (venue) => <ChangeState venue={venue} />,
              },
            ]}
          />
        )}
      </Data>
    </Card>
  );
}

function oldestCheckText({ checks }: Venue): string {
  if (checks === undefined) return 'off';
  return checks.fromRecords ? 'not confirmed by the venue' : (checks.oldestCheckAt ?? 'none due');
}

function OldestCheck({ venue }: { readonly venue: Venue }): ReactElement {
  const text = oldestCheckText(venue);
  return text === venue.checks?.oldestCheckAt ? (
    <>
      <Age at={text} /> ago
    </>
  ) : (
    <>{text}</>
  );
}

const EFFECTS: Readonly<Record<Venue['state'], string>> = {
  ACTIVE: 'gets new orders as the trading rules say',
  REDUCE_ONLY: 'only gets orders that reduce what is held there',
  HALTED: 'gets no new orders, so positions there cannot be closed',
};

function ChangeState({ venue }: { readonly venue: Venue }): ReactElement {
  const { name, state, openOrders } = venue;
  const suggested = state === 'ACTIVE' ? 'HALTED' : 'ACTIVE';
  const stateIn = (form: FormData) => (textIn(form, 'state') || suggested) as Venue['state'];
  const open = openOrders === 0 ? '' : ` Nothing changes for its ${countText(openOrders, 'open order')}.`;
  return (
    <Action
      name={`Set state of ${name}`}
      verb="Save state"
      effect={(form) => `The venue ${name} ${EFFECTS[stateIn(form)]}.${open}`}
      hasPublicReason
      hasNote
      question={() => 'This concerns all accounts. Change it?'}
      run={(reason, form) =>
        api.PATCH('/v1/operator/venues/{venue}', {
          params: { path: { venue: name } },
          body: {
            state: stateIn(form),
            expected: startIn(form).expected,
            reason,
            ...closeOutConsent(form),
            ...filledIn(form, ['note']),
          },
        })
      }
    >
      {/* The field suggests the other state, and keeps what the operator has decided on. */}
      <Stored names={['state', 'stateReason']} shown={venue} texts={() => ({})} />
      <p className="quiet">Now: {tradingStateText(state)}.</p>
      <Options
        label="State"
        name="state"
        none="choose"
        options={TRADING_STATES}
        nameOf={tradingStateText}
        initial={suggested}
        required
      />
    </Action>
  );
}

/** The parts of a position. Each is closed by an order of its own. */
export function VenueQuantities({
  position,
  venues,
}: Schemas['VenueQuantities'] & { readonly position: Position }): ReactElement {
  return (
    <Card title="By venue">
      <DataTable
        name="By venue"
        noun="venue"
        sortKey="sort-venues"
        rows={venues.filter(({ quantity }) => !isZero(quantity))}
        keyOf={({ venue }) => venue}
        empty="Nothing is held at any venue."
        columns={[
          { name: 'Venue', text: ({ venue }) => venue },
          {
            name: 'Quantity',
            text: ({ quantity }) => quantity,
            cell: ({ quantity }) => <SignedQuantity quantity={quantity} />,
          },
          {
            name: 'Action',
            text: () => '',
            acts: () => true,
            cell: ({ venue, quantity }) => (
              <PositionActions position={{ ...position, quantity }} venue={venue} />
            ),
          },
        ]}
      />
    </Card>
  );
}
